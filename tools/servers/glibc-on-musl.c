// For tests only: what Debian's libgcc, libstdc++ and OpenSSL import from glibc, and musl does not have. With it, the
// .NET runtime for musl can use these libraries on Debian. See get-platforms.sh.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <link.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// C++ exceptions need the unwind table of the library that contains an address.
struct search { ElfW(Addr) address; void *table; };

static void *find_segment(const struct dl_phdr_info *library, ElfW(Word) type, ElfW(Addr) containing)
{
    for (const ElfW(Phdr) *segment = library->dlpi_phdr; segment < library->dlpi_phdr + library->dlpi_phnum; segment++) {
        ElfW(Addr) start = library->dlpi_addr + segment->p_vaddr;
        if (segment->p_type == type && (containing == 0 || containing - start < segment->p_memsz)) return (void *)start;
    }
    return NULL;
}

static int visit(struct dl_phdr_info *library, size_t size, void *state)
{
    struct search *search = state;
    if (find_segment(library, PT_LOAD, search->address) == NULL) return 0;
    search->table = find_segment(library, PT_GNU_EH_FRAME, 0);
    return 1;
}

int _dl_find_object(void *address, struct dl_find_object *result)
{
    struct search search = { (ElfW(Addr))address, NULL };
    if (!dl_iterate_phdr(visit, &search)) return -1;
    *result = (struct dl_find_object){ .dlfo_eh_frame = search.table };
    return 0;
}

char __libc_single_threaded = 0;

uint32_t arc4random(void)
{
    uint32_t value;
    if (getentropy(&value, sizeof value) != 0) abort();
    return value;
}

// The runtime learns of a thread's end from the destructor of a thread-local object. Each thread has a stack of them.
struct cleanup { void (*destructor)(void *); void *object; struct cleanup *earlier; };
static pthread_key_t cleanups;

static void clean_up(void *latest)
{
    for (struct cleanup *next, *each = latest; each != NULL; each = next) {
        next = each->earlier;
        each->destructor(each->object);
        free(each);
    }
}

__attribute__((constructor)) static void create_cleanups(void) { pthread_key_create(&cleanups, clean_up); }

int __cxa_thread_atexit_impl(void (*destructor)(void *), void *object, void *library)
{
    struct cleanup *latest = malloc(sizeof *latest);
    if (latest == NULL) return -1;
    *latest = (struct cleanup){ destructor, object, pthread_getspecific(cleanups) };
    return pthread_setspecific(cleanups, latest);
}

// The variants of _FORTIFY_SOURCE also get the size of the target.
void *__memcpy_chk(void *target, const void *source, size_t length, size_t room) { return memcpy(target, source, length); }
void *__memset_chk(void *target, int value, size_t length, size_t room) { return memset(target, value, length); }
char *__strcat_chk(char *target, const char *source, size_t room) { return strcat(target, source); }

int __sprintf_chk(char *target, int level, size_t room, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(target, room, format, arguments);
    va_end(arguments);
    return length;
}

// These must exist for the libraries to load, but .NET does not reach them.
#define UNUSED(name) void name(void) { abort(); }
UNUSED(__fdelt_chk) UNUSED(__fprintf_chk) UNUSED(__strftime_l) UNUSED(__syslog_chk) UNUSED(__vfprintf_chk)
UNUSED(getcontext) UNUSED(makecontext) UNUSED(setcontext)

// The runtime for musl imports the CPU's features from libgcc, which exports them only under an old version.
unsigned __cpu_model[4];
int __cpu_indicator_init(void) { return 0; }
