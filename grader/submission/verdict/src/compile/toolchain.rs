//! Locates the Rust toolchain.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use super::error::CompileError;
use super::settings;

/// The toolchain that compiles submissions and their dependencies.
#[derive(Clone)]
pub(crate) struct Toolchain {
    pub(super) sysroot: PathBuf,
    /// The output of `rustc -vV`.
    pub(crate) version: String,
}

/// The programs with which this machine can build.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Tools {
    pub(super) rustc: PathBuf,
    pub(super) sysroot: PathBuf,
    /// The linkers that Cargo's settings name, which we need only if the default does not work.
    pub(super) linkers: Vec<PathBuf>,
}

impl Toolchain {
    /// Finds the toolchain. The result is cached until the compiler is updated.
    pub(crate) fn find() -> Result<Self, CompileError> {
        static CACHED: Mutex<Option<(Toolchain, SystemTime)>> = Mutex::new(None);
        let mut cached = CACHED.lock().unwrap_or_else(PoisonError::into_inner);
        Self::find_with(&mut cached)
    }

    fn find_with(cached: &mut Option<(Self, SystemTime)>) -> Result<Self, CompileError> {
        if let Some((toolchain, modified)) = &*cached
            && toolchain.modified() == Some(*modified)
        {
            return Ok(toolchain.clone());
        }
        let toolchain = Self {
            sysroot: PathBuf::from(query_rustc(&["--print", "sysroot"])?.trim()),
            version: query_rustc(&["-vV"])?,
        };
        *cached = toolchain.modified().map(|time| (toolchain.clone(), time));
        Ok(toolchain)
    }

    fn modified(&self) -> Option<SystemTime> {
        self.rustc().metadata().ok()?.modified().ok()
    }

    /// Returns the path of the real compiler, bypassing any wrapper or rustup proxy.
    pub(super) fn rustc(&self) -> PathBuf {
        self.program("rustc")
    }

    /// Returns the programs that can build the course at `root`.
    pub(super) fn tools(&self, root: &Path) -> Tools {
        Tools {
            rustc: self.rustc(),
            sysroot: self.sysroot.clone(),
            linkers: settings::linkers(root),
        }
    }

    /// Returns the target triple of the platform that the compiler runs on.
    pub(super) fn host(&self) -> &str {
        let mut lines = self.version.lines();
        let host = lines.find_map(|line| line.strip_prefix("host: "));
        host.unwrap_or("host-tuple")
    }

    /// Returns the cargo that started this program, or else the toolchain's own.
    pub(super) fn cargo(&self) -> OsString {
        let own = self.program("cargo");
        std::env::var_os("CARGO")
            .or_else(|| own.is_file().then(|| own.into_os_string()))
            .unwrap_or_else(|| "cargo".into())
    }

    fn program(&self, name: &str) -> PathBuf {
        let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
        self.sysroot.join("bin").join(file)
    }
}

fn query_rustc(arguments: &[&str]) -> Result<String, CompileError> {
    let program = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let output = Command::new(&program)
        .args(arguments)
        .output()
        .map_err(|error| CompileError::NoToolchain(error.to_string()))?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy_owned(output.stderr);
        return Err(CompileError::NoToolchain(stderr));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}

#[cfg(test)]
mod tests {
    use super::{SystemTime, Toolchain};

    #[test]
    fn the_version_is_cached_until_the_compiler_is_updated() {
        let mut cached = None;
        let installed = Toolchain::find_with(&mut cached).unwrap().version;

        let (toolchain, _) = cached.as_mut().expect("the first answer is cached");
        toolchain.version = "cached".to_owned();
        assert_eq!(Toolchain::find_with(&mut cached).unwrap().version, "cached");

        let (_, modified) = cached.as_mut().unwrap();
        *modified = SystemTime::UNIX_EPOCH;
        let version = Toolchain::find_with(&mut cached).unwrap().version;
        assert_eq!(version, installed, "after an update");
    }
}
