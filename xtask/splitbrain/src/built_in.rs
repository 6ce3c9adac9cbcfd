//! The course that is built into this program, unpacked where it can be worked with.
//!
//! Every version has a folder of its own in the user's cache, with the course and what is compiled
//! for it. There it stays until other versions have been used for a long time.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use commands::exit::Failure;
use etcetera::BaseStrategy;
use flate2::read::GzDecoder;
use fs4::fs_std::FileExt;
use grader::course::{Carried, Course};

/// The version of this program, and the commit that it was built from.
pub const VERSION: &str = env!("SPLITBRAIN_VERSION");
/// The commit alone; empty if it is not known.
const COMMIT: &str = env!("SPLITBRAIN_COMMIT");
/// The course, and a line for each of its files: how many bytes it has, and its path.
const PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/course.tar.gz"));
const FILES: &str = include_str!(concat!(env!("OUT_DIR"), "/course.txt"));
/// What a version's folder is called.
const FOLDER: &str = concat!(env!("CARGO_PKG_VERSION"), "-", env!("SPLITBRAIN_DIGEST"));
/// The time that every file of the course has until somebody changes it.
const WRITTEN_AT: &str = env!("SPLITBRAIN_WRITTEN_AT");
/// A version that nobody has used for so long goes when a new one comes.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(60 * 24 * 60 * 60);
/// The file that is touched whenever a version is used.
const USED: &str = "used";

/// The course of this program.
pub fn course() -> Result<Course, Failure> {
    let cache = cache()?;
    let folder = cache.join(FOLDER);
    let root = folder.join("course");
    if !is_whole(&root) {
        unpack(&cache, &root).map_err(|error| {
            Failure::setup(format!(
                "the course cannot be unpacked to {}: {error}; check its permissions and the free \
                 space, or set XDG_CACHE_HOME to another folder",
                root.display()
            ))
        })?;
    }
    // Only the clearing away of old versions asks for it.
    let _ = File::create(folder.join(USED));
    let carried = Carried {
        work_folder: folder.join("work"),
        commit: (!COMMIT.is_empty()).then(|| COMMIT.to_owned()),
    };
    Course::carried(&root, carried).map_err(Failure::setup)
}

/// This program's folder in the user's cache.
fn cache() -> Result<PathBuf, Failure> {
    let named = std::env::var_os("XDG_CACHE_HOME").map(PathBuf::from);
    let cache = match named.filter(|path| path.is_absolute()) {
        Some(cache) => cache,
        None => etcetera::base_strategy::choose_native_strategy()
            .map_err(|_| {
                Failure::setup(
                    "the course cannot be unpacked, because this user has no home folder; set \
                     XDG_CACHE_HOME to a folder",
                )
            })?
            .cache_dir(),
    };
    Ok(cache.join("splitbrain"))
}

/// The time that every packed file has, since 1970.
pub fn written_at() -> Duration {
    Duration::from_secs(WRITTEN_AT.parse().expect("it is a number"))
}

/// Whether every file of the course lies below `root` as it was packed.
fn is_whole(root: &Path) -> bool {
    let written_at = SystemTime::UNIX_EPOCH + written_at();
    FILES.lines().all(|line| {
        let (bytes, path) = line
            .split_once(' ')
            .expect("every line is a size and a path");
        fs::metadata(root.join(path)).is_ok_and(|file| {
            file.len().to_string() == bytes && file.modified().is_ok_and(|time| time == written_at)
        })
    })
}

/// Unpacks the course to `root`, in one step for everybody else. Of several that try, one does it.
fn unpack(cache: &Path, root: &Path) -> io::Result<()> {
    private(cache)?;
    // Held until this function ends, or the process.
    let lock = File::create(cache.join("lock"))?;
    FileExt::lock_exclusive(&lock)?;
    if is_whole(root) {
        return Ok(());
    }
    clear(cache);
    let folder = root
        .parent()
        .expect("the course lies in its version's folder");
    let fresh = folder.join("unpacking");
    if fresh.exists() {
        // Somebody was killed on the way.
        fs::remove_dir_all(&fresh)?;
    }
    fs::create_dir_all(&fresh)?;
    tar::Archive::new(GzDecoder::new(PACKED)).unpack(fresh.join("course"))?;
    if root.exists() {
        // It was changed, and reports would not say so.
        fs::rename(root, fresh.join("changed"))?;
    }
    fs::rename(fresh.join("course"), root)?;
    fs::remove_dir_all(&fresh)
}

/// Makes the folder, which holds hidden tests and solutions, for nobody but its owner.
fn private(folder: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(folder)
}

/// Removes the versions that nobody uses any more. What cannot be removed harms nobody.
fn clear(cache: &Path) {
    let is_forgotten = |folder: &Path| {
        let used = fs::metadata(folder.join(USED)).and_then(|file| file.modified());
        let age = used.map(|time| SystemTime::now().duration_since(time).unwrap_or_default());
        age.is_ok_and(|age| age > FORGOTTEN_AFTER)
    };
    for version in fs::read_dir(cache).into_iter().flatten().flatten() {
        if is_forgotten(&version.path()) {
            let _ = fs::remove_dir_all(version.path());
        }
    }
}
