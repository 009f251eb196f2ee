using Microsoft.Playwright;

namespace Tenure.Dashboard.Tests;

/// <summary>The page can be used without a mouse, with a screen reader, on a phone, and in the dark.</summary>
[Collection(nameof(Browser))]
[Trait("Category", "All")]
public sealed class AccessTests(Browser browser)
{
    /// <summary>
    /// Finds what a checker for accessibility reports most often: a control or table without a name, a column without a
    /// header, a heading that skips a level, an id that appears twice, a part outside all landmarks.
    /// </summary>
    internal const string FindFaults = """
        () => {
          const faults = [];
          const shown = node => node.checkVisibility();
          const nameOf = node => (node.getAttribute("aria-label") ?? (node.getAttribute("aria-labelledby") ?? "").split(" ")
            .map(id => document.getElementById(id)?.textContent ?? "").join("")) || [...(node.labels ?? [])].map(label => label.textContent).join("") || node.textContent;
          for (const node of document.querySelectorAll("button, a, input, table, section, [role=img]"))
            if (shown(node) && !nameOf(node).trim()) faults.push("without a name: " + node.outerHTML.slice(0, 80));
          for (const table of document.querySelectorAll("table"))
            for (const row of table.tBodies[0].rows)
              if (row.cells.length !== table.tHead.rows[0].cells.length || row.cells[0].scope !== "row") faults.push("without headers: " + table.id);
          const levels = [...document.querySelectorAll("h1, h2, h3, h4")].map(node => Number(node.tagName[1]));
          levels.forEach((level, i) => { if (level > (levels[i - 1] ?? 0) + 1) faults.push("heading " + i + " skips a level"); });
          const ids = [...document.querySelectorAll("[id]")].map(node => node.id);
          faults.push(...ids.filter((id, i) => ids.indexOf(id) !== i).map(id => "twice: " + id));
          for (const node of document.body.children)
            if (shown(node) && !node.matches("header, main, footer, script, .skip")) faults.push("outside landmarks: " + node.tagName);
          if (!document.documentElement.lang) faults.push("no language");
          return faults;
        }
        """;

    /// <summary>Finds texts whose contrast with the background is below 4.5, the limit of WCAG's level AA.</summary>
    internal const string FindFaint = """
        () => {
          const channels = color => color.match(/[\d.]+/g).map(Number);
          const light = ([r, g, b]) => [r, g, b].map(c => c / 255).map(c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4)
            .reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0);
          const behind = node => { while (node) { const c = channels(getComputedStyle(node).backgroundColor); if ((c[3] ?? 1) > 0) return c; node = node.parentElement; } return [255, 255, 255]; };
          return [...document.querySelectorAll("body *")].filter(node => node.checkVisibility() && [...node.childNodes].some(child => child.nodeType === 3 && child.data.trim()))
            .map(node => {
              const style = getComputedStyle(node);
              const [a, b] = [light(channels(node instanceof SVGElement ? style.fill : style.color)), light(behind(node))].sort((x, y) => y - x);
              return [(a + 0.05) / (b + 0.05), node.textContent.trim().slice(0, 40)];
            }).filter(([ratio]) => ratio < 4.5).map(([ratio, text]) => ratio.toFixed(1) + ": " + text);
        }
        """;

    [SkippableFact]
    public async Task Every_part_has_a_name_a_place_and_enough_contrast()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await Crowd.StandAsync(cluster.Members[0].ClientUrl, 60);
        foreach (ColorScheme scheme in (ColorScheme[])[ColorScheme.Light, ColorScheme.Dark])
        {
            await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl, new() { ColorScheme = scheme });
            await open.ShowsAsync("#election-rows tr", "worker-");

            (await open.Page.EvaluateAsync<string[]>(FindFaults)).ShouldBeEmpty();
            (await open.Page.EvaluateAsync<string[]>(FindFaint)).ShouldBeEmpty($"{scheme}");
        }
    }

    [SkippableFact]
    public async Task The_keyboard_reaches_an_elections_history()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await Crowd.StandAsync(cluster.Members[0].ClientUrl, 1);
        await using OpenPage open = await OpenPage.OpenAsync(chromium, cluster.Members[0].ClientUrl);
        await open.ShowsAsync("#election-rows tr", "election-001");

        string focused = "";
        for (int presses = 0; focused != "election-001" && presses < 20; presses++)
        {
            await open.Page.Keyboard.PressAsync("Tab");
            focused = await open.Page.EvaluateAsync<string>("() => document.activeElement.textContent");
            (await open.Page.EvaluateAsync<string>("() => getComputedStyle(document.activeElement).outlineStyle"))
                .ShouldBe("solid", focused);
        }

        await open.Page.Keyboard.PressAsync("Enter");

        await open.ShowsAsync("#election-rows li", "No earlier leader since");
        (await open.Page.EvaluateAsync<string>("() => document.activeElement.textContent")).ShouldBe("election-001", "the focus stays");
    }

    [SkippableFact]
    public async Task A_phone_shows_the_page_without_scrolling_sideways()
    {
        IBrowser chromium = await browser.StartAsync();
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        await Crowd.StandAsync(cluster.Members[0].ClientUrl, 3);
        await using OpenPage open = await OpenPage.OpenAsync(
            chromium, cluster.Members[0].ClientUrl, new() { ViewportSize = new() { Width = 360, Height = 740 } });
        await open.ShowsAsync("#election-rows tr", "worker-");

        (await open.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth")).ShouldBeLessThanOrEqualTo(360);
    }
}
