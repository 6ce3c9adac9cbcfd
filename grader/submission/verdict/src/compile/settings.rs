//! Isolates cargo from the machine's settings while it builds an exercise's dependencies. Only the
//! settings that say where crates come from are kept.
//!
//! A profile, compiler flags or a wrapper in a user's `config.toml` or environment would change how
//! submissions are compiled, and could change their points. Cargo has no option to ignore its
//! settings. We therefore give it a separate home that shares the downloads of the real one, and
//! run it in the file system's root, which has no parent folders to search.
//!
//! Cargo still reads settings in the root folder itself. If those would change a build, the grader
//! refuses to grade.

#[cfg(any(not(unix), test))]
mod downloads;

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;

use toml_edit::{DocumentMut, Item, Table, Value, value};

use super::error::CompileError;

/// The tables of a `config.toml` that say where crates come from.
const ORIGIN_TABLES: [&str; 6] = [
    "credential-alias",
    "http",
    "net",
    "registries",
    "registry",
    "source",
];
/// The prefixes of the environment variables that say where crates come from.
const ORIGIN_VARIABLES: [&str; 4] = [
    "CARGO_HTTP_",
    "CARGO_NET_",
    "CARGO_REGISTRIES_",
    "CARGO_REGISTRY_",
];
/// The tables of a `config.toml` that change what is compiled, or how.
const BUILD_TABLES: [&str; 8] = [
    "build", "env", "host", "patch", "paths", "profile", "target", "unstable",
];
/// The settings whose values are paths, relative to the parent of the folder that contains the
/// file.
const PATH_SETTINGS: [&str; 4] = ["cainfo", "directory", "local-registry", "proxy-cainfo"];
/// The possible names of a configuration file. Cargo prefers the first.
const CONFIG_FILES: [&str; 2] = ["config", "config.toml"];

/// Configures `cargo` to run in the file system's root with these compiler `flags`. The only
/// settings that it keeps are those that say where the course at `root` gets its crates.
pub(super) fn confine(
    cargo: &mut Command,
    root: &Path,
    work_folder: &Path,
    flags: &[&str],
) -> Result<(), CompileError> {
    for (name, _) in std::env::vars_os().filter(|(name, _)| alters_a_build(name)) {
        cargo.env_remove(name);
    }
    let top = root.ancestors().last().unwrap_or(root);
    if let Some(error) = unavoidable_settings_error(&top.join(".cargo")) {
        return Err(error);
    }
    let home = work_folder.join("cargo-home");
    set_up_home(&home, root).map_err(|error| CompileError::io(&home, &error))?;
    // Cargo rebuilds a dependency whose path has changed. Checkouts that link to one home can avoid
    // that, and reuse each other's builds.
    #[cfg(unix)]
    let home = home
        .canonicalize()
        .map_err(|error| CompileError::io(&home, &error))?;
    // A panic in a dependency shows its path, which should not reveal this machine's folders.
    let remap = format!(
        "--remap-path-prefix={}=",
        home.join("registry/src").display()
    );
    let flags = [&[remap.as_str()], flags].concat();
    cargo
        .current_dir(top)
        .env("CARGO_HOME", &home)
        .env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
    Ok(())
}

/// Returns an error if the settings in `folder`, which cargo always reads, would change a build.
fn unavoidable_settings_error(folder: &Path) -> Option<CompileError> {
    settings_in(folder)
        .into_iter()
        .find_map(|(path, settings)| {
            let table = BUILD_TABLES
                .iter()
                .find(|name| settings.contains_key(name))?;
            Some(CompileError::Settings { path, table })
        })
}

/// Returns the configuration file in `folder` and the files that it includes, in order of
/// precedence.
fn settings_in(folder: &Path) -> Vec<(PathBuf, DocumentMut)> {
    let mut files = CONFIG_FILES.iter().map(|file| folder.join(file));
    let mut found = Vec::new();
    if let Some(path) = files.find(|path| path.is_file()) {
        read_with_included(path, &mut found);
    }
    found
}

fn read_with_included(path: PathBuf, found: &mut Vec<(PathBuf, DocumentMut)>) {
    if found.iter().any(|(known, _)| *known == path) {
        return;
    }
    // Skip an invalid file. Cargo reports it whenever the user runs cargo normally.
    let text = std::fs::read_to_string(&path).ok();
    let Some(settings) = text.and_then(|text| text.parse::<DocumentMut>().ok()) else {
        return;
    };
    let folder = path.parent().unwrap_or(Path::new("")).to_owned();
    let included: Vec<PathBuf> = match settings.get("include").and_then(Item::as_value) {
        Some(Value::Array(items)) => items.iter().filter_map(included_path).collect(),
        one => one.and_then(included_path).into_iter().collect(),
    };
    found.push((path, settings));
    // Later includes take precedence.
    for inner in included.into_iter().rev() {
        read_with_included(folder.join(inner), found);
    }
}

/// Reads an `include` entry, which is either a path or a table with a `path` key.
fn included_path(value: &Value) -> Option<PathBuf> {
    let table = || value.as_inline_table()?.get("path")?.as_str();
    value.as_str().or_else(table).map(PathBuf::from)
}

/// Returns whether an environment variable with this name could change how cargo or rustc builds.
fn alters_a_build(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    let a_setting = ["CARGO_", "RUSTC", "RUSTFLAGS"]
        .iter()
        .any(|begin| name.starts_with(begin));
    a_setting && !ORIGIN_VARIABLES.iter().any(|begin| name.starts_with(begin))
}

/// Sets up `home` as a cargo home. It shares the downloads of the real home, but not its build
/// settings.
fn set_up_home(home: &Path, root: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(home)?;
    let real = real_home();
    if let Some(real) = &real {
        #[cfg(unix)]
        link_all_but_settings(real, home)?;
        #[cfg(not(unix))]
        downloads::copy(real, home, &root.join("Cargo.lock"))?;
    }
    std::fs::write(home.join("config.toml"), origins(real, root).to_string())
}

#[cfg(unix)]
fn link_all_but_settings(real: &Path, home: &Path) -> std::io::Result<()> {
    for entry in std::fs::read_dir(real).into_iter().flatten().flatten() {
        let link = home.join(entry.file_name());
        if link.exists() || CONFIG_FILES.iter().any(|file| entry.file_name() == *file) {
            continue;
        }
        // Replace a dangling link.
        let _ = std::fs::remove_file(&link);
        match std::os::unix::fs::symlink(entry.path(), link) {
            // Another grader process created the link first.
            Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => {}
            linked => linked?,
        }
    }
    Ok(())
}

fn real_home() -> Option<PathBuf> {
    let named = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    named.or_else(|| Some(std::env::home_dir()?.join(".cargo")))
}

/// Returns the settings that apply to the course at `root`, each with the folder that its paths are
/// relative to. As in cargo, the nearest file comes first, and the file in the home last.
fn settings_for(real_home: Option<PathBuf>, root: &Path) -> Vec<(PathBuf, DocumentMut)> {
    let folders = root.ancestors().map(|folder| folder.join(".cargo"));
    let files = folders.chain(real_home).flat_map(|it| settings_in(&it));
    // Paths are relative to the parent of the folder that contains the file.
    let base = |file: &Path| file.ancestors().nth(2).unwrap_or(root).to_owned();
    files
        .map(|(file, settings)| (base(&file), settings))
        .collect()
}

/// Merges the settings that say where the course at `root` gets its crates.
fn origins(real_home: Option<PathBuf>, root: &Path) -> DocumentMut {
    let mut merged = DocumentMut::new();
    for (base, settings) in settings_for(real_home, root) {
        for (name, item) in settings
            .iter()
            .filter(|(name, _)| ORIGIN_TABLES.contains(name))
        {
            merge_setting(merged.as_table_mut(), name, item, &base);
        }
    }
    merged
}

/// Returns the linkers that the environment and the settings for the course at `root` name. Some
/// may be meant for other targets, so the caller has to try them.
pub(super) fn linkers(root: &Path) -> Vec<PathBuf> {
    let mut linkers = Vec::new();
    for (name, value) in std::env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("CARGO_TARGET_") && name.ends_with("_LINKER") {
            linkers.push(value.into());
        } else if name.ends_with("RUSTFLAGS") {
            linkers.extend(linker_in_flags(&value.to_string_lossy()));
        }
    }
    for (base, settings) in settings_for(real_home(), root) {
        linkers.extend(linkers_in_file(&settings, &base));
    }
    linkers
}

fn linkers_in_file(settings: &DocumentMut, base: &Path) -> Vec<PathBuf> {
    let targets = settings.get("target").and_then(Item::as_table_like);
    let targets = targets.into_iter().flat_map(|targets| targets.iter());
    let mut linkers = Vec::new();
    for table in targets.map(|(_, table)| table).chain(settings.get("build")) {
        match table.get("linker").and_then(Item::as_str) {
            Some(path) if path.contains('/') => linkers.push(base.join(path)),
            name => linkers.extend(name.map(PathBuf::from)),
        }
        // The flags are either one string or a list of strings.
        let flags = table.get("rustflags");
        let list = flags.and_then(Item::as_array).into_iter().flatten();
        let texts = list.filter_map(Value::as_str);
        let texts = texts.chain(flags.and_then(Item::as_str));
        linkers.extend(texts.filter_map(linker_in_flags));
    }
    linkers
}

/// Returns the value of `-C linker=` in a compiler's `flags`.
fn linker_in_flags(flags: &str) -> Option<PathBuf> {
    let mut words = flags.split([' ', '\x1f']);
    let linker = words.find_map(|word| word.trim_start_matches("-C").strip_prefix("linker="));
    linker.map(PathBuf::from)
}

/// Adds a setting unless `table` already has it, and resolves its paths against `base`.
fn merge_setting(table: &mut Table, name: &str, item: &Item, base: &Path) {
    if let Some(inner) = item.as_table_like() {
        let entry = table
            .entry(name)
            .or_insert_with(|| Item::Table(Table::new()));
        if let Some(known) = entry.as_table_mut() {
            for (name, item) in inner.iter() {
                merge_setting(known, name, item, base);
            }
        }
    } else if !table.contains_key(name) {
        let item = match item.as_str() {
            Some(path) if PATH_SETTINGS.contains(&name) => {
                value(base.join(path).display().to_string())
            }
            _ => item.clone(),
        };
        table.insert(name, item);
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{alters_a_build, linkers_in_file, origins, unavoidable_settings_error};

    #[test]
    fn a_linker_is_found_in_each_way_that_settings_can_name_one() {
        let settings = "[target.a]\nlinker = 'clang'\nrustflags = ['-C', 'linker=gcc']\n\
                        [target.'cfg(unix)']\nlinker = 'tools/cc'\n\
                        [build]\nrustflags = '-Clink-arg=-fuse-ld=mold -Clinker=/opt/cc'";
        let found = linkers_in_file(&settings.parse().unwrap(), Path::new("/course"));
        let expected = ["clang", "gcc", "/course/tools/cc", "/opt/cc"];
        assert_eq!(found, expected.map(Path::new));
    }

    #[test]
    fn only_the_variables_that_say_where_crates_come_from_are_kept() {
        for gone in [
            "CARGO_PROFILE_DEV_OVERFLOW_CHECKS",
            "CARGO_BUILD_TARGET",
            "CARGO_ENCODED_RUSTFLAGS",
            "RUSTFLAGS",
            "RUSTC_WRAPPER",
            "RUSTC_BOOTSTRAP",
        ] {
            assert!(alters_a_build(gone.as_ref()), "{gone}");
        }
        for kept in [
            "CARGO_HTTP_PROXY",
            "CARGO_NET_OFFLINE",
            "PATH",
            "https_proxy",
        ] {
            assert!(!alters_a_build(kept.as_ref()), "{kept}");
        }
    }

    #[test]
    fn of_all_files_of_settings_the_origins_are_kept_and_the_nearest_counts_most() {
        let folder = tempfile::tempdir().unwrap();
        let write =
            |path: &str, text: &str| test_support::files::write(&folder.path().join(path), text);
        write(
            "course/.cargo/config.toml",
            "source.crates-io.replace-with = 'near'\nsource.near.directory = 'vendor'\n\
             [profile.dev]\noverflow-checks = false\n[build]\nrustflags = ['-Copt-level=3']",
        );
        write(
            "home/config.toml",
            "include = ['site/mirror.toml']\n[source]\ncrates-io = { replace-with = 'far' }\n\
             [env]\nX = '1'",
        );
        write(
            "home/site/mirror.toml",
            "source.site.directory = 'crates'\n[net]\nretry = 7",
        );
        let home = folder.path().join("home");
        let found = origins(Some(home), &folder.path().join("course"));
        let tables: Vec<&str> = found.iter().map(|(name, _)| name).collect();
        assert_eq!(tables, ["source", "net"], "{found}");
        let source = &found["source"];
        assert_eq!(source["crates-io"]["replace-with"].as_str(), Some("near"));
        let vendor = folder.path().join("course/vendor").display().to_string();
        assert_eq!(source["near"]["directory"].as_str(), Some(vendor.as_str()));
        assert_eq!(found["net"]["retry"].as_integer(), Some(7));
        let site = folder.path().join("home/crates").display().to_string();
        assert_eq!(source["site"]["directory"].as_str(), Some(site.as_str()));
    }

    #[test]
    fn settings_that_cargo_cannot_be_kept_from_are_told_if_they_would_change_a_build() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("config.toml");
        assert!(unavoidable_settings_error(folder.path()).is_none());
        std::fs::write(&path, "[net]\nretry = 7\n[alias]\nx = 'run'").unwrap();
        assert!(unavoidable_settings_error(folder.path()).is_none());
        std::fs::write(&path, "[profile.dev]\noverflow-checks = false").unwrap();
        let said = unavoidable_settings_error(folder.path())
            .unwrap()
            .to_string();
        assert!(
            said.contains("config.toml") && said.contains("[profile]"),
            "{said}"
        );
    }
}
