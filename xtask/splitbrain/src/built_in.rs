//! Unpacks the course that is embedded in this program.
//!
//! Each version gets its own folder in the user's cache, for the course and its build output.
//! Unpacking one version also removes those that have not been used for a long time.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use commands::exit::Failure;
use course::{Carried, Course};
use etcetera::BaseStrategy;
use flate2::read::GzDecoder;

/// The version of this program, and the commit that it was built from.
pub const VERSION: &str = env!("SPLITBRAIN_VERSION");
/// The commit, or an empty string if it is unknown.
const COMMIT: &str = env!("SPLITBRAIN_COMMIT");
const PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/course.tar.gz"));
/// The size and path of each file in the archive, one file per line.
const FILES: &str = include_str!(concat!(env!("OUT_DIR"), "/course.txt"));
/// The name of this version's folder in the cache.
const FOLDER: &str = concat!(env!("CARGO_PKG_VERSION"), "-", env!("SPLITBRAIN_DIGEST"));
/// The modification time of the packed files, in seconds since 1970.
const MTIME: &str = env!("SPLITBRAIN_WRITTEN_AT");
/// How long an unused version stays in the cache.
const MAX_UNUSED_AGE: Duration = Duration::from_secs(60 * 24 * 60 * 60);
/// The file that is touched whenever a version is used.
const LAST_USED_MARKER: &str = "used";

/// Opens the embedded course, unpacking it first if necessary.
pub fn course() -> Result<Course, Failure> {
    let cache = cache_folder()?;
    let folder = cache.join(FOLDER);
    let root = folder.join("course");
    if !is_intact(&root) {
        unpack(&cache, &root).map_err(|error| {
            Failure::setup(format!(
                "the course cannot be unpacked to {}: {error}; check its permissions and the free \
                 space, or set XDG_CACHE_HOME to another folder",
                root.display()
            ))
        })?;
    }
    // The marker only matters for cleaning up the cache, so a failure can be ignored.
    let _ = File::create(folder.join(LAST_USED_MARKER));
    let carried = Carried {
        work_folder: folder.join("work"),
        commit: (!COMMIT.is_empty()).then(|| COMMIT.to_owned()),
    };
    Course::carried(&root, carried).map_err(Failure::setup)
}

/// This program's folder in the user's cache.
fn cache_folder() -> Result<PathBuf, Failure> {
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

/// Returns the modification time of the packed files, measured from the Unix epoch.
pub fn mtime() -> Duration {
    Duration::from_secs(MTIME.parse().expect("it is a number"))
}

/// Checks that every file in `root` still has its original size and modification time.
fn is_intact(root: &Path) -> bool {
    let mtime = SystemTime::UNIX_EPOCH + mtime();
    FILES.lines().all(|line| {
        let (bytes, path) = line
            .split_once(' ')
            .expect("every line is a size and a path");
        fs::metadata(root.join(path)).is_ok_and(|file| {
            file.len().to_string() == bytes && file.modified().is_ok_and(|time| time == mtime)
        })
    })
}

/// Unpacks the course into a temporary folder and renames that to `root`, so that other processes
/// never see a partial copy.
fn unpack(cache: &Path, root: &Path) -> io::Result<()> {
    create_private_folder(cache)?;
    // Another process may unpack the course while we wait for the lock, so check again afterwards.
    let lock = File::create(cache.join("lock"))?;
    lock.lock()?;
    if is_intact(root) {
        return Ok(());
    }

    remove_unused_versions(cache);
    let folder = root
        .parent()
        .expect("the course lies in its version's folder");
    let temporary = folder.join("unpacking");
    if temporary.exists() {
        // An earlier process was killed while unpacking.
        fs::remove_dir_all(&temporary)?;
    }
    fs::create_dir_all(&temporary)?;
    tar::Archive::new(GzDecoder::new(PACKED)).unpack(temporary.join("course"))?;
    if root.exists() {
        // Discard the modified copy, because reports would attribute its results to this version.
        fs::rename(root, temporary.join("changed"))?;
    }
    fs::rename(temporary.join("course"), root)?;
    fs::remove_dir_all(&temporary)
}

/// Creates a folder that only its owner can read, since it will hold hidden tests and solutions.
fn create_private_folder(folder: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(folder)
}

/// Removes versions that have not been used for a long time. A failure only wastes disk space.
fn remove_unused_versions(cache: &Path) {
    let is_expired = |folder: &Path| {
        let used = fs::metadata(folder.join(LAST_USED_MARKER)).and_then(|file| file.modified());
        let age = used.map(|time| SystemTime::now().duration_since(time).unwrap_or_default());
        age.is_ok_and(|age| age > MAX_UNUSED_AGE)
    };
    for version in fs::read_dir(cache).into_iter().flatten().flatten() {
        if is_expired(&version.path()) {
            let _ = fs::remove_dir_all(version.path());
        }
    }
}
