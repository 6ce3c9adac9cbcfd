//! Packs the course for embedding in the program. It writes `course.tar.gz`, and a list of the
//! files with which the program checks an unpacked copy.

#[path = "../../grader/submission/course/src/files.rs"]
mod files;

use std::error::Error;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use flate2::write::GzEncoder;
use flate2::{Compression, GzBuilder};
use sha2::{Digest, Sha256};

/// The modification time of every file. It is fixed to make the archive reproducible.
const MTIME: u64 = 1_577_836_800;
/// The number of hex digits of the digest that identify a version of the course.
const DIGEST_LEN: usize = 12;

fn main() {
    if let Err(error) = pack() {
        for line in error.to_string().lines() {
            println!("cargo::error={line}");
        }
    }
}

fn pack() -> Result<(), Box<dyn Error>> {
    let package = PathBuf::from(std::env::var("CARGO_MANIFEST_DIR")?);
    let root = package
        .ancestors()
        .nth(2)
        .ok_or("no folder lies around this one")?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);

    let paths = if cfg!(feature = "built-in-course") {
        let paths = files::of_checkout(root)?;
        watch(root, &paths);
        paths
    } else {
        println!("cargo::rerun-if-changed=build.rs");
        Vec::new()
    };

    // Write the archive and the list, and hash the files along the way.
    let mut digest = Sha256::new();
    let mut list = String::new();
    let mut archive = tar::Builder::new(compressor(File::create(out.join("course.tar.gz"))?));
    for path in &paths {
        let bytes = fs::read(root.join(path))?;
        writeln!(list, "{} {path}", bytes.len())?;
        digest.update(format!("{} {path}\n", bytes.len()));
        digest.update(&bytes);
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len().try_into()?);
        header.set_mode(0o644);
        header.set_mtime(MTIME);
        archive.append_data(&mut header, path, bytes.as_slice())?;
    }
    archive.into_inner()?.finish()?;
    fs::write(out.join("course.txt"), list)?;

    let digest: String = digest
        .finalize()
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect();
    set_env("SPLITBRAIN_DIGEST", &digest[..DIGEST_LEN]);
    set_env("SPLITBRAIN_WRITTEN_AT", &MTIME.to_string());
    let commit = commit(root).unwrap_or_default();
    let version = std::env::var("CARGO_PKG_VERSION")?;
    let version = match commit.as_str() {
        "" => version,
        commit => format!("{version} ({commit})"),
    };
    set_env("SPLITBRAIN_VERSION", &version);
    set_env("SPLITBRAIN_COMMIT", &commit);
    set_env("SPLITBRAIN_TARGET", &std::env::var("TARGET")?);
    Ok(())
}

/// Compresses only in release builds, to keep development builds fast.
fn compressor(file: File) -> GzEncoder<File> {
    let released = std::env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let level = if released {
        Compression::best()
    } else {
        Compression::none()
    };
    // 255 means "unknown", so the header is the same on every operating system.
    GzBuilder::new().operating_system(255).write(file, level)
}

/// Sets a variable that the program can read with `env!`.
fn set_env(name: &str, value: &str) {
    println!("cargo::rustc-env={name}={value}");
}

/// Describes the current commit, with a suffix if there are uncommitted changes. Returns `None`
/// unless git tracks the course, which may merely have been unpacked inside another repository.
fn commit(root: &Path) -> Option<String> {
    files::run_git(root, &["ls-files", "--error-unmatch", "Cargo.toml"]).ok()?;
    let commit = files::run_git(root, &["describe", "--always", "--dirty"]).ok()?;
    Some(commit.trim().to_owned())
}

/// Tells Cargo to rerun this script when the course's files or the current commit change.
fn watch(root: &Path, paths: &[String]) {
    let mut top_level: Vec<&str> = paths
        .iter()
        .filter_map(|path| path.split('/').next())
        .collect();
    top_level.dedup();
    for top in top_level {
        println!("cargo::rerun-if-changed={}", root.join(top).display());
    }
    for name in ["HEAD", "logs/HEAD"] {
        let path = files::run_git(root, &["rev-parse", "--git-path", name]).ok();
        let path = path.map(|path| root.join(path.trim()));
        // Watching a missing file would make Cargo rerun the script on every build.
        if let Some(path) = path.filter(|path| path.is_file()) {
            println!("cargo::rerun-if-changed={}", path.display());
        }
    }
}
