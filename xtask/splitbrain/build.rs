//! Packs the course into the program: `course.tar.gz`, and a list of its files to know it again by.

#[path = "../../grader/course/src/files.rs"]
mod files;

use std::error::Error;
use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use flate2::write::GzEncoder;
use flate2::{Compression, GzBuilder};
use sha2::{Digest, Sha256};

/// The time of every file, so that the same files give the same archive.
const WRITTEN_AT: u64 = 1_577_836_800;
/// How many digits tell one course from another.
const DIGITS: usize = 12;

fn main() {
    if let Err(error) = pack() {
        for line in error.to_string().lines() {
            println!("cargo::error={line}");
        }
    }
}

fn pack() -> Result<(), Box<dyn Error>> {
    let own = PathBuf::from(std::env::var("CARGO_MANIFEST_DIR")?);
    let root = own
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
        header.set_mtime(WRITTEN_AT);
        archive.append_data(&mut header, path, bytes.as_slice())?;
    }
    archive.into_inner()?.finish()?;
    fs::write(out.join("course.txt"), list)?;

    let digest: String = digest
        .finalize()
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect();
    tell("SPLITBRAIN_DIGEST", &digest[..DIGITS]);
    tell("SPLITBRAIN_WRITTEN_AT", &WRITTEN_AT.to_string());
    let commit = commit(root).unwrap_or_default();
    let version = std::env::var("CARGO_PKG_VERSION")?;
    let version = match commit.as_str() {
        "" => version,
        commit => format!("{version} ({commit})"),
    };
    tell("SPLITBRAIN_VERSION", &version);
    tell("SPLITBRAIN_COMMIT", &commit);
    tell("SPLITBRAIN_TARGET", &std::env::var("TARGET")?);
    Ok(())
}

/// Compresses well for a program that is given away; one that is built to be tried has no time for it.
fn compressor(file: File) -> GzEncoder<File> {
    let released = std::env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let level = if released {
        Compression::best()
    } else {
        Compression::none()
    };
    // Without a time and the name of this system.
    GzBuilder::new().operating_system(255).write(file, level)
}

/// Hands a value to the program that is compiled next.
fn tell(name: &str, value: &str) {
    println!("cargo::rustc-env={name}={value}");
}

/// The commit that is checked out, marked if files have been changed since. Somebody else's repository
/// around the course says nothing of it.
fn commit(root: &Path) -> Option<String> {
    files::run_git(root, &["ls-files", "--error-unmatch", "Cargo.toml"]).ok()?;
    let commit = files::run_git(root, &["describe", "--always", "--dirty"]).ok()?;
    Some(commit.trim().to_owned())
}

/// Has this script run again when a file changes, comes or goes, or another commit is checked out.
fn watch(root: &Path, paths: &[String]) {
    let mut tops: Vec<&str> = paths
        .iter()
        .filter_map(|path| path.split('/').next())
        .collect();
    tops.dedup();
    for top in tops {
        println!("cargo::rerun-if-changed={}", root.join(top).display());
    }
    for name in ["HEAD", "logs/HEAD"] {
        let path = files::run_git(root, &["rev-parse", "--git-path", name]).ok();
        let path = path.map(|path| root.join(path.trim()));
        // For a file that does not exist, it would run each time.
        if let Some(path) = path.filter(|path| path.is_file()) {
            println!("cargo::rerun-if-changed={}", path.display());
        }
    }
}
