//! Notices when the code that a program was built from has changed.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The source files of a program, with the times at which they were last modified before its build.
#[derive(Default)]
pub(super) struct Sources(Vec<(PathBuf, Option<SystemTime>)>);

impl Sources {
    /// Reads the list of sources that cargo has written beside `program`, in a build that `began`
    /// at this time.
    pub(super) fn of(program: &Path, began: SystemTime) -> Self {
        let rule = std::fs::read_to_string(program.with_extension("d")).unwrap_or_default();
        let build = began..=SystemTime::now();
        let files = prerequisites(&rule).into_iter().map(|path| {
            // The compiler may have read a file just before it was saved.
            let time = modified(&path).filter(|time| !build.contains(time));
            (path, time)
        });
        Self(files.collect())
    }

    pub(super) fn have_changed(&self) -> bool {
        self.0.iter().any(|(path, time)| modified(path) != *time)
    }
}

fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata().and_then(|it| it.modified()).ok()
}

/// Returns the paths after the colon in a rule for Make, where a backslash escapes a space.
fn prerequisites(rule: &str) -> Vec<PathBuf> {
    let (_, list) = rule.trim_end().split_once(": ").unwrap_or_default();
    let list = list.replace("\\ ", "\0");
    let paths = list.split(' ').map(|it| it.replace('\0', " "));
    paths.map(PathBuf::from).collect()
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_source_has_changed_if_it_was_saved_replaced_or_deleted_since_the_build_began() {
        let folder = tempfile::tempdir().unwrap();
        let program = folder.path().join("play");
        let source = folder.path().join("my lib.rs");
        let escaped = source.display().to_string().replace(' ', "\\ ");
        let rule = format!("{}: {escaped}\n", program.display());
        std::fs::write(program.with_extension("d"), rule).unwrap();
        let hours_ago = |hours: u64| SystemTime::now() - Duration::from_secs(3600 * hours);
        let save = |time| File::create(&source).unwrap().set_modified(time).unwrap();

        save(hours_ago(3));
        let sources = Sources::of(&program, hours_ago(2));
        assert!(!sources.have_changed(), "saved before the build");
        save(hours_ago(4));
        assert!(sources.have_changed(), "replaced by an older file");
        save(hours_ago(1));
        assert!(sources.have_changed(), "saved after the build");
        let during = Sources::of(&program, hours_ago(2));
        assert!(during.have_changed(), "saved during the build");
        std::fs::remove_file(&source).unwrap();
        assert!(sources.have_changed(), "deleted");
    }
}
