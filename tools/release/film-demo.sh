#!/bin/sh
# Films a run of `tenure demo` as an animated SVG: film-demo.sh FILE [ARGUMENT OF DEMO ...]
# Each line appears when it did in the run, but half as fast, so that it can be read.
set -eu

root=$(readlink -f -- "$(dirname -- "$(readlink -f -- "$0")")/../..")
film=$1
shift

"$root/tenure" demo "$@" | awk '
    function safe(text) { gsub(/&/, "\\&amp;", text); gsub(/</, "\\&lt;", text); gsub(/>/, "\\&gt;", text); return text }
    function colour(text) {
        if (text ~ /REFUSED|refused|LEADS|passed/) return "#4fae84"
        if (text ~ /PAUSED|KILLED|killed|LANDS|cut off/) return "#ff8a7a"
        return text ~ /^ *[0-9]/ ? "#e4e7eb" : "#9aa5b1"
    }
    { lines[++count] = $0; if ($1 ~ /^[0-9]+\.[0-9]+$/) time = $1; times[count] = time * 2 }
    END {
        height = 24 + count * 18
        length_ = times[count] + 6
        printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 960 %d\" role=\"img\" aria-label=\"A run of tenure demo\">\n", height
        printf "<style>text { font: 13px ui-monospace, monospace; white-space: pre; opacity: 0; animation: show %.1fs infinite }\n", length_
        for (i = 1; i <= count; i++)
            printf "#l%d { animation-name: l%d } @keyframes l%d { 0%%, %.2f%% { opacity: 0 } %.2f%%, 100%% { opacity: 1 } }\n",
                i, i, i, 100 * times[i] / length_, 100 * times[i] / length_ + 0.01
        print "@media (prefers-reduced-motion: reduce) { text { animation: none !important; opacity: 1 } }</style>"
        printf "<rect width=\"960\" height=\"%d\" rx=\"8\" fill=\"#1f2933\"/>\n", height
        for (i = 1; i <= count; i++) printf "<text id=\"l%d\" x=\"16\" y=\"%d\" fill=\"%s\">%s</text>\n", i, 12 + i * 18, colour(lines[i]), safe(lines[i])
        print "</svg>"
    }' >"$film"
