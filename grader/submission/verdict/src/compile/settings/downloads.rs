//! Copies cargo's downloads into the grader's cargo home on Windows. Symbolic links need a special
//! privilege there, and with a junction, some tools would empty the real home when they delete
//! `target`.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use crate::compile::lock::{self, Package};

/// Copies the archives and the index entries of the packages in the `lock_file` from the `real`
/// home into `home`.
pub(super) fn copy(real: &Path, home: &Path, lock_file: &Path) -> io::Result<()> {
    let wanted = registry_files(lock_file);
    for folder in ["registry/index", "registry/cache"] {
        let entries = walkdir::WalkDir::new(real.join(folder)).into_iter();
        for entry in entries.flatten() {
            let name = entry.file_name().to_string_lossy();
            if entry.file_type().is_file() && wanted.contains(name.as_ref()) {
                let inner = entry.path().strip_prefix(real).map_err(io::Error::other)?;
                copy_if_newer(entry.path(), &home.join(inner))?;
            }
        }
    }
    Ok(())
}

/// Returns the file names under which cargo stores the downloads for a lock file.
fn registry_files(lock_file: &Path) -> BTreeSet<String> {
    // Ignore an invalid lock file, since cargo will report it.
    let text = std::fs::read_to_string(lock_file).unwrap_or_default();
    let mut names = BTreeSet::from(["config.json".to_owned()]);
    for Package { name, version, .. } in lock::packages(&text) {
        names.extend([name.to_lowercase(), format!("{name}-{version}.crate")]);
    }
    names
}

/// Copies a file unless the copy is up to date. An index entry changes when its crate gets a new
/// version.
fn copy_if_newer(original: &Path, copy: &Path) -> io::Result<()> {
    let modified = |path: &Path| path.metadata().and_then(|file| file.modified()).ok();
    if modified(copy) >= modified(original) {
        return Ok(());
    }
    let folder = copy.parent().unwrap_or(copy);
    std::fs::create_dir_all(folder)?;
    // Copy atomically, so that another grader's cargo never sees a partial file.
    let unfinished = tempfile::NamedTempFile::new_in(folder)?.into_temp_path();
    std::fs::copy(original, &unfinished)?;
    match unfinished.persist(copy) {
        // Another cargo process has the file open.
        Err(_) if copy.exists() => Ok(()),
        renamed => Ok(renamed?),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::time::SystemTime;

    use test_support::files::write;

    #[test]
    fn the_downloads_of_the_locked_packages_are_copied_and_kept_up_to_date() {
        const INDEX_ENTRY: &str = "registry/index/site/.cache/in/fl/inflector";
        let folder = tempfile::tempdir().unwrap();
        let real = folder.path().join("real");
        let home = folder.path().join("home");
        let lock_file = folder.path().join("Cargo.lock");
        let package = "[[package]]\nname = \"Inflector\"\nversion = \"1.2.0\"";
        write(&lock_file, package);
        let files = [
            ("registry/index/site/config.json", true),
            (INDEX_ENTRY, true),
            ("registry/cache/site/Inflector-1.2.0.crate", true),
            ("registry/cache/site/Inflector-1.1.0.crate", false),
            ("registry/index/site/.cache/3/s/syn", false),
            ("config.toml", false),
        ];
        for (path, _) in files {
            write(&real.join(path), "first");
        }

        super::copy(&real, &home, &lock_file).unwrap();
        assert_eq!(
            files.map(|(path, _)| (path, home.join(path).exists())),
            files
        );

        let copy = fs::File::options().write(true).open(home.join(INDEX_ENTRY));
        copy.unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
        fs::write(real.join(INDEX_ENTRY), "second").unwrap();
        super::copy(&real, &home, &lock_file).unwrap();
        assert_eq!(
            fs::read_to_string(home.join(INDEX_ENTRY)).unwrap(),
            "second"
        );
    }
}
