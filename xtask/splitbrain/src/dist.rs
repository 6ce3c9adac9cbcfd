//! `splitbrain dist`, which builds a release archive for machines without a checkout.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use course::Course;
use flate2::{Compression, GzBuilder};
use sha2::{Digest, Sha256};

/// The platform that this program was built for.
const TARGET: &str = env!("SPLITBRAIN_TARGET");
/// The prefix of glibc's symbol versions in a Linux executable.
const GLIBC_PREFIX: &[u8] = b"GLIBC_2.";

pub fn run(session: Session) -> Result<u8, Failure> {
    let course = session.checkout()?;
    commands::edited_reference::refuse(course, &[])?;
    // The build would fail for the same reason, but only after minutes.
    course::files::of_checkout(course.root()).map_err(Failure::setup)?;
    let rust = rust_version(course.root())?;
    let built = build(course)?;
    let folder = course.root().join("target/dist");
    let written = pack(course, &built, &rust, &folder).map_err(|error| {
        Failure::setup(format!("{} cannot be written: {error}", folder.display()))
    })?;
    for path in written {
        let path = path.trim_prefix(course.root());
        output::print(&format!("wrote {}\n", path.display()))?;
    }
    Ok(SUCCESS)
}

/// Builds the checkout's program, which may differ from the running one, and returns its path.
fn build(course: &Course) -> Result<PathBuf, Failure> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .args(["build", "--release", "--locked", "--quiet"])
        .args(["--package", "splitbrain", "--bin", "splitbrain"])
        .arg("--message-format=json-render-diagnostics")
        .current_dir(course.root())
        .stderr(Stdio::inherit())
        .output()
        .map_err(|error| Failure::setup(format!("cargo could not be started: {error}")))?;

    let stdout = String::from_utf8_lossy(&output.stdout);
    let messages = stdout
        .lines()
        .filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let built = messages
        .filter_map(|message| Some(PathBuf::from(message.get("executable")?.as_str()?)))
        .next_back();
    match built {
        Some(path) if output.status.success() => Ok(path),
        _ => Err(Failure::setup(
            "the program does not build; see cargo's errors above",
        )),
    }
}

/// Writes the archive and its checksum into `folder`.
fn pack(course: &Course, built: &Path, rust: &str, folder: &Path) -> io::Result<[PathBuf; 2]> {
    let version = course.version().unwrap_or_default();
    let name = format!("splitbrain-{version}-{TARGET}");
    let program = fs::read(built)?;
    let licence = fs::read(course.root().join("LICENSE"))?;
    let start = how_to_start(&version, rust, &program);
    let executable = format!("splitbrain{}", std::env::consts::EXE_SUFFIX);

    // Use fixed times, no owners and the operating system "unknown" (255), so that the archive is
    // reproducible.
    let compressed = GzBuilder::new()
        .operating_system(255)
        .write(Vec::new(), Compression::best());
    let mut archive = tar::Builder::new(compressed);
    for (path, bytes, mode) in [
        (executable.as_str(), program.as_slice(), 0o755),
        ("LICENSE", &licence, 0o644),
        ("START.txt", start.as_bytes(), 0o644),
    ] {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(mode);
        header.set_mtime(crate::built_in::mtime().as_secs());
        archive.append_data(&mut header, format!("{name}/{path}"), bytes)?;
    }
    let packed = archive.into_inner()?.finish()?;

    fs::create_dir_all(folder)?;
    let file = format!("{name}.tar.gz");
    let archive = folder.join(&file);
    fs::write(&archive, &packed)?;
    let digest = Sha256::digest(&packed);
    let digest: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
    // This is the format that `sha256sum --check` reads.
    let checksum = folder.join(format!("{file}.sha256"));
    fs::write(&checksum, format!("{digest}  {file}\n"))?;
    Ok([archive, checksum])
}

/// The version of the compiler that rustup chooses in the course's folder, such as `1.100.1`.
fn rust_version(root: &Path) -> Result<String, Failure> {
    let line = sandbox::tools::first_line("rustc", &["--version"], root);
    let version = line.as_ref().and_then(|line| line.split(' ').nth(1));
    version.map(str::to_owned).ok_or_else(|| {
        Failure::setup(
            "`rustc --version` did not print a version; install the Rust toolchain, then try again",
        )
    })
}

fn how_to_start(version: &str, rust: &str, program: &[u8]) -> String {
    let system = match required_glibc(program) {
        Some(minor) => format!(", with glibc 2.{minor} or newer"),
        None => String::new(),
    };
    format!(
        "Splitbrain {version}: a distributed systems course in Rust that grades itself.\n\
         For {TARGET}{system}.\n\n\
         1. Install Rust from https://rustup.rs and a C linker (the package gcc, or Xcode's \
         tools).\n\
         2. Install the compiler that this release uses:  rustup toolchain install {rust}\n\
         \x20  Choose it in each shell in which you grade:  export RUSTUP_TOOLCHAIN={rust}\n\
         3. Put the file splitbrain into a folder of your PATH, such as ~/.local/bin.\n\
         4. Check whether this machine can grade:  splitbrain doctor\n\
         5. Grade a submission:  splitbrain grade vector-clock --submission submissions/ada\n\n\
         The first run compiles what the exercise needs, which takes a minute. The result is kept \
         in\n\
         your cache folder, with the course itself. Grading other people's code needs Linux.\n\
         splitbrain --help lists all commands.\n"
    )
}

/// Returns the minor version of glibc that the program requires, if it uses glibc.
fn required_glibc(program: &[u8]) -> Option<u32> {
    let minors = program
        .windows(GLIBC_PREFIX.len())
        .enumerate()
        .filter(|(_, bytes)| *bytes == GLIBC_PREFIX)
        .filter_map(|(place, _)| {
            let rest = &program[place + GLIBC_PREFIX.len()..];
            let digits = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
            std::str::from_utf8(&rest[..digits]).ok()?.parse().ok()
        });
    minors.max()
}

#[cfg(test)]
mod tests {
    use super::{how_to_start, required_glibc};

    #[test]
    fn assistants_are_told_how_to_choose_the_instructor_s_compiler() {
        let text = how_to_start("0.2.0", "1.91.1", b"");
        assert!(text.contains("rustup toolchain install 1.91.1\n"), "{text}");
        assert!(text.contains("export RUSTUP_TOOLCHAIN=1.91.1\n"), "{text}");
    }

    #[test]
    fn the_newest_symbol_version_is_the_required_glibc() {
        let program = b"..GLIBC_2.2.5\0GLIBC_2.34\0GLIBC_2.4\0GLIBC_2.x..";
        assert_eq!(required_glibc(program), Some(34));
        assert_eq!(required_glibc(b"another system"), None);
    }
}
