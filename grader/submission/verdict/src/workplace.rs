//! Gives each run of the grader its own temporary folder.
//!
//! A run holds a file lock while it is alive, and the operating system releases the lock however
//! the run ends. The next run can therefore tell the leftovers of a killed run from a folder that
//! is still in use.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use crate::private;

/// The folder that contains the folders of all runs.
const RUNS: &str = "runs";
/// The file that a run keeps locked while it is alive.
const RUN_LOCK: &str = "alive";
/// The file that is locked while a run's folder is created, or stale ones are removed.
const CLEANUP_LOCK: &str = "gate";
/// The prefix of temporary files that will replace another file once they are complete.
const UNFINISHED: &str = ".tmp";
/// A temporary file that is older than this must have been abandoned.
const ABANDONED_AFTER: Duration = Duration::from_secs(600);

/// The temporary folder of one run. It is deleted on drop, or by the next run if this one is
/// killed.
#[derive(Debug)]
pub struct Workplace {
    folder: PathBuf,
    alive: Option<Lock>,
}

/// The error when the grader cannot create its temporary folder.
#[derive(Debug, thiserror::Error)]
#[error(
    "the grader cannot work in {}: {error}; check its permissions and the free space, or set \
     CARGO_TARGET_DIR to a folder that can be written",
    folder.display()
)]
pub struct WorkplaceError {
    folder: PathBuf,
    error: io::Error,
}

impl Workplace {
    /// Removes the leftovers of finished runs from `work_folder`, and creates a folder for this
    /// run.
    ///
    /// Fails if `work_folder` cannot be written to.
    pub fn open(work_folder: &Path) -> Result<Self, WorkplaceError> {
        Self::try_open(work_folder).map_err(|error| WorkplaceError {
            folder: work_folder.to_owned(),
            error,
        })
    }

    fn try_open(work_folder: &Path) -> io::Result<Self> {
        let runs = work_folder.join(RUNS);
        fs::create_dir_all(&runs)?;
        // The work folder holds the code that is being graded, and builds of private tests.
        private::restrict(work_folder);
        // Until a new run holds its own lock, it looks dead, so keep other runs from cleaning up
        // meanwhile.
        let _gate = Lock::wait_for(&runs.join(CLEANUP_LOCK))?;
        remove_dead_runs(&runs);
        clear_unfinished(work_folder);
        let folder = runs.join(uuid::Uuid::new_v4().simple().to_string());
        private::create_dir_all(&folder)?;
        let alive = Lock::wait_for(&folder.join(RUN_LOCK))?;
        Ok(Self {
            folder,
            alive: Some(alive),
        })
    }

    /// Returns the path of this run's folder.
    pub fn folder(&self) -> &Path {
        &self.folder
    }
}

impl Drop for Workplace {
    fn drop(&mut self) {
        // Close the lock file first. NFS and some Windows file systems cannot delete a folder that
        // contains an open file.
        self.alive = None;
        // What cannot be removed now is left to the next run.
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Removes the folders of runs that have ended. Errors are ignored, since leftovers are harmless.
fn remove_dead_runs(runs: &Path) {
    for run in fs::read_dir(runs).into_iter().flatten().flatten() {
        let folder = run.path();
        if folder.is_dir() && Lock::is_free(&folder.join(RUN_LOCK)) {
            let _ = fs::remove_dir_all(&folder);
        }
    }
}

/// Removes abandoned temporary files from the cache folders.
fn clear_unfinished(work_folder: &Path) {
    let folders = fs::read_dir(work_folder).into_iter().flatten().flatten();
    let files = folders.filter_map(|folder| fs::read_dir(folder.path()).ok());
    for file in files.flatten().flatten() {
        let unfinished = file.file_name().to_string_lossy().starts_with(UNFINISHED);
        let age = |time| SystemTime::now().duration_since(time).unwrap_or_default();
        let written = file.metadata().and_then(|metadata| metadata.modified());
        if unfinished && written.is_ok_and(|time| age(time) > ABANDONED_AFTER) {
            let _ = fs::remove_file(file.path());
        }
    }
}

/// A file lock, which is released on drop or when the process ends.
#[derive(Debug)]
pub(crate) struct Lock {
    #[cfg(unix)]
    _held: nix::fcntl::Flock<File>,
    #[cfg(windows)]
    _held: File,
}

impl Lock {
    #[cfg(unix)]
    fn wait_for(path: &Path) -> io::Result<Self> {
        use nix::fcntl::{Flock, FlockArg};

        let held = Flock::lock(lock_file().open(path)?, FlockArg::LockExclusive);
        Ok(Self {
            _held: held.map_err(|(_, errno)| errno)?,
        })
    }

    /// Takes the lock, unless another process holds it.
    #[cfg(unix)]
    pub(crate) fn try_take(path: &Path) -> Option<Self> {
        use nix::fcntl::{Flock, FlockArg};

        let file = lock_file().open(path).ok()?;
        let held = Flock::lock(file, FlockArg::LockExclusiveNonblock).ok()?;
        Some(Self { _held: held })
    }

    /// Returns whether no process holds the lock. A missing file counts as unlocked.
    #[cfg(unix)]
    fn is_free(path: &Path) -> bool {
        use nix::errno::Errno;
        use nix::fcntl::{Flock, FlockArg};

        match File::open(path) {
            Ok(file) => Flock::lock(file, FlockArg::LockExclusiveNonblock).is_ok(),
            Err(error) => error.raw_os_error() == Some(Errno::ENOENT as i32),
        }
    }

    /// On Windows, the lock is a file that is open without being shared.
    #[cfg(windows)]
    fn wait_for(path: &Path) -> io::Result<Self> {
        use std::os::windows::fs::OpenOptionsExt;

        const ERROR_SHARING_VIOLATION: i32 = 32;
        loop {
            match lock_file().share_mode(0).open(path) {
                Err(error) if error.raw_os_error() == Some(ERROR_SHARING_VIOLATION) => {
                    std::thread::sleep(Duration::from_millis(20));
                }
                opened => return Ok(Self { _held: opened? }),
            }
        }
    }

    #[cfg(windows)]
    pub(crate) fn try_take(path: &Path) -> Option<Self> {
        use std::os::windows::fs::OpenOptionsExt;

        let held = lock_file().share_mode(0).open(path).ok()?;
        Some(Self { _held: held })
    }

    #[cfg(windows)]
    fn is_free(path: &Path) -> bool {
        use std::os::windows::fs::OpenOptionsExt;

        match OpenOptions::new().read(true).share_mode(0).open(path) {
            Ok(_) => true,
            Err(error) => error.kind() == io::ErrorKind::NotFound,
        }
    }
}

fn lock_file() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.create(true).truncate(false).write(true);
    options
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::{RUN_LOCK, RUNS, Workplace};

    #[test]
    fn the_next_run_clears_away_what_a_killed_one_left_and_nothing_of_one_that_lives() {
        let work = tempfile::tempdir().unwrap();
        let living = Workplace::open(work.path()).unwrap();
        fs::write(living.folder().join("staged.rs"), "").unwrap();
        // A killed run leaves its files, and nobody holds their lock.
        let killed = work.path().join(RUNS).join("killed");
        fs::create_dir_all(killed.join("stage")).unwrap();
        fs::write(killed.join(RUN_LOCK), "").unwrap();

        let next = Workplace::open(work.path()).unwrap();

        assert!(!killed.exists());
        assert!(living.folder().join("staged.rs").exists());
        assert_ne!(living.folder(), next.folder());
    }

    #[test]
    fn a_run_that_ends_leaves_nothing() {
        let work = tempfile::tempdir().unwrap();
        let run = Workplace::open(work.path()).unwrap();
        let folder = run.folder().to_owned();
        fs::create_dir(folder.join("stage")).unwrap();
        drop(run);
        assert!(!folder.exists());
    }
}
