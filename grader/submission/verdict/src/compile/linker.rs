//! Finds the real linker behind a name such as `cc`, and the files that it needs in the sandbox.
//!
//! `rustc` links through a C compiler, which on many machines is a wrapper: ccache, sccache or a
//! script. A wrapper may need the user's home or a server, and the sandbox has neither. But it
//! passes our questions on to the C compiler, which tells us where it is.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The folders of the system's programs and libraries. The rest of `/usr` stays hidden, because a
/// course may be kept in a place such as `/usr/src`.
pub(super) const SYSTEM_FOLDERS: [&str; 10] = [
    "/bin",
    "/sbin",
    "/lib",
    "/lib64",
    "/usr/bin",
    "/usr/sbin",
    "/usr/lib",
    "/usr/lib64",
    "/usr/libexec",
    "/etc/alternatives",
];

/// The programs that a C compiler runs in order to link.
const HELPERS: [&str; 4] = ["collect2", "ld", "ld.bfd", "lto-wrapper"];

/// The other files that a C compiler needs to link a Rust program, apart from the C library.
const SUPPORT_FILES: [&str; 8] = [
    "crtbeginS.o",
    "crtendS.o",
    "libgcc.a",
    "libgcc_eh.a",
    "libgcc_s.so",
    "libgcc_s.so.1",
    "liblto_plugin.so",
    "specs",
];

/// The folders of a C compiler's sysroot that hold the C library.
const SYSROOT_FOLDERS: [&str; 4] = ["lib", "lib64", "usr/lib", "usr/lib64"];

/// Whether `path` is in one of the [`SYSTEM_FOLDERS`].
pub(super) fn is_of_the_system(path: &Path) -> bool {
    let real = path.canonicalize().unwrap_or_default();
    SYSTEM_FOLDERS.iter().any(|folder| real.starts_with(folder))
}

/// Returns the path of a `program`, searching the `PATH` if it is only a name.
pub(super) fn locate(program: &Path) -> Option<PathBuf> {
    let folders = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&folders)
        .map(|folder| folder.join(program))
        .find(|path| path.is_absolute() && path.is_file())
}

/// Returns the GCC or Clang that `linker` ends up running.
pub(super) fn behind_wrappers(linker: &Path) -> Option<PathBuf> {
    let version = ask(linker, "-v");
    if let Some(folder) = value_of("InstalledDir: ", &version) {
        return Some(Path::new(folder).join("clang"));
    }
    let name = Path::new(value_of("COLLECT_GCC=", &version)?);
    if name.is_absolute() {
        return Some(name.to_owned());
    }
    // GCC's own folder is `lib/gcc/TARGET/VERSION`, and `bin` is beside `lib`.
    let folders = ask(linker, "-print-search-dirs");
    let programs = Path::new(value_of("install: ", &folders)?).join("../../../../bin");
    Some(programs.canonicalize().ok()?.join(name.file_name()?))
}

/// Returns the programs that take part when `linker` links, and the other paths that they read.
///
/// We pick single files from the linker's folders, because those may be shared with anything else,
/// as `~/bin` and `~/.local/lib` are.
pub(super) fn parts(linker: &Path) -> (BTreeSet<PathBuf>, BTreeSet<PathBuf>) {
    let search_paths = ask(linker, "-print-search-dirs");
    let folders: Vec<PathBuf> = search_paths
        .lines()
        .filter_map(|line| line.split_once(": ="))
        .flat_map(|(_, folders)| std::env::split_paths(folders))
        .filter(|folder| folder.is_absolute())
        .collect();
    let find = |names: &[&str]| -> BTreeSet<PathBuf> {
        folders
            .iter()
            .flat_map(|folder| names.iter().map(|name| folder.join(name)))
            .filter(|path| path.is_file())
            .collect()
    };

    let mut programs = find(&HELPERS);
    programs.insert(linker.to_owned());
    programs.extend(behind_wrappers(linker));
    // A C compiler without an `ld` of its own takes the one on the `PATH`.
    programs.extend(["ld", "ld.bfd"].map(Path::new).into_iter().flat_map(locate));

    let mut others = find(&SUPPORT_FILES);
    let sysroot = ask(linker, "-print-sysroot");
    let sysroot = Path::new(sysroot.trim_end());
    if sysroot.is_absolute() {
        others.extend(SYSROOT_FOLDERS.map(|folder| sysroot.join(folder)));
    }
    (programs, others)
}

/// Returns the shared libraries that `program` loads.
pub(super) fn shared_libraries(program: &Path) -> Vec<PathBuf> {
    // With this variable, the dynamic loader prints a list instead of running the program.
    let list = output_of(Command::new(program).env("LD_TRACE_LOADED_OBJECTS", "1"));
    let path_in = |line: &str| {
        let (library, _address) = line.rsplit_once(" (0x")?;
        let path = library.rsplit(" => ").next()?.trim_start();
        path.starts_with('/').then(|| PathBuf::from(path))
    };
    list.lines().filter_map(path_in).collect()
}

fn ask(linker: &Path, flag: &str) -> String {
    output_of(Command::new(linker).arg(flag))
}

/// Returns all that `command` prints, or nothing if it fails.
fn output_of(command: &mut Command) -> String {
    match command.env("LC_ALL", "C").stdin(Stdio::null()).output() {
        Ok(output) if output.status.success() => {
            String::from_utf8_lossy_owned([output.stdout, output.stderr].concat())
        }
        _ => String::new(),
    }
}

fn value_of<'a>(prefix: &str, text: &'a str) -> Option<&'a str> {
    text.lines().find_map(|line| line.strip_prefix(prefix))
}
