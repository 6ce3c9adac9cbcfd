//! Chooses the folder for the grader's builds and caches.

use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

/// Chooses the work folder for the checkout at `root`. It is `target/grader`, unless the checkout
/// is read-only and `target`, the value of `CARGO_TARGET_DIR`, offers another place.
pub(super) fn choose(root: &Path, target: Option<OsString>) -> PathBuf {
    let usual = root.join("target/grader");
    let Some(target) = target else {
        return usual;
    };
    if is_writable(&usual) {
        return usual;
    }
    // Several checkouts may share that folder.
    let mut hasher = DefaultHasher::new();
    root.hash(&mut hasher);
    Path::new(&target).join(format!("grader-{:016x}", hasher.finish()))
}

/// Tries to write a file, because permissions do not reveal that a disk is mounted read-only.
fn is_writable(folder: &Path) -> bool {
    let probe = folder.join(format!(".probe-{}", std::process::id()));
    let written = std::fs::create_dir_all(folder).and_then(|()| std::fs::write(&probe, ""));
    let _ = std::fs::remove_file(probe);
    written.is_ok()
}

#[cfg(test)]
mod tests {
    use super::choose;

    #[test]
    fn a_checkout_that_cannot_be_written_is_graded_in_cargos_target_folder() {
        let checkout = tempfile::tempdir().unwrap();
        let root = checkout.path();
        let target = || Some("/big-disk/target".into());
        assert_eq!(choose(root, target()), root.join("target/grader"));
        // Imitate a read-only disk by putting a file where the folder should be created.
        std::fs::remove_dir_all(root.join("target")).unwrap();
        std::fs::write(root.join("target"), "").unwrap();
        assert!(choose(root, target()).starts_with("/big-disk/target"));
        assert_eq!(choose(root, None), root.join("target/grader"));
    }
}
