//! A simulation compiled to WebAssembly, for the book.

use std::error::Error;
use std::path::PathBuf;

use course::{Exercise, SIMULATION};
use source::{Files, ROOT_FILE};
use toml_edit::DocumentMut;

use super::{Workspace, patches};

/// Unlike `wasm32-unknown-unknown`, it has the clock that tokio reads.
const TARGET: &str = "wasm32-wasip1";

/// Optimises for size, but keeps the native build's assertions so that stories behave the same.
const PROFILE: [&str; 10] = [
    "opt-level='s'",
    "codegen-units=1",
    "strip=true",
    // `.cargo/config.toml` says why macros must not be stripped.
    "build-override.strip='none'",
    "debug-assertions=true",
    "overflow-checks=true",
    "package.'*'.debug-assertions=false",
    // No story uses these, so optimising them would only take time.
    "package.proptest.opt-level=0",
    "package.rand.opt-level=0",
    "package.regex-syntax.opt-level=0",
];

/// Takes the place of `tokio::net`, which does not compile for the browser. A simulation has its own
/// transport, so these sockets never have to open.
const NO_SOCKETS: &str = r"
mod no_sockets {
    use std::io::{ErrorKind::Unsupported, Result};
    use std::{net::SocketAddr, pin::Pin, task::{Context, Poll}};
    use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

    pub(crate) enum TcpListener {}
    pub(crate) enum TcpStream {}
    impl TcpListener {
        pub async fn bind<A>(_: A) -> Result<Self> { Err(Unsupported.into()) }
        pub async fn accept(&self) -> Result<(TcpStream, SocketAddr)> { match *self {} }
    }
    impl TcpStream {
        pub async fn connect<A>(_: A) -> Result<Self> { Err(Unsupported.into()) }
        pub(crate) fn set_nodelay(&self, _: bool) -> Result<()> { match *self {} }
    }
    impl AsyncRead for TcpStream {
        fn poll_read(self: Pin<&mut Self>, _: &mut Context, _: &mut ReadBuf) -> Poll<Result<()>> { match *self {} }
    }
    impl AsyncWrite for TcpStream {
        fn poll_write(self: Pin<&mut Self>, _: &mut Context, _: &[u8]) -> Poll<Result<usize>> { match *self {} }
        fn poll_flush(self: Pin<&mut Self>, _: &mut Context) -> Poll<Result<()>> { match *self {} }
        fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context) -> Poll<Result<()>> { match *self {} }
    }
}
";

#[derive(Debug, thiserror::Error)]
#[error("Rust's target for WebAssembly is not installed; run `rustup target add {TARGET}`")]
pub struct MissingTarget;

/// Returns whether the exercise has stories, and its simulation has not opted out of the browser.
pub fn runs_in_browser(exercise: &Exercise) -> Result<bool, Box<dyn Error>> {
    if patches::mutant_names(exercise)?.is_empty() {
        return Ok(false);
    }
    let path = exercise.folder.join(SIMULATION).join("Cargo.toml");
    let manifest: DocumentMut = formats::text::read(&path)
        .map_err(|error| format!("cannot read {}: {error}", path.display()))?
        .parse()?;
    let setting = ["package", "metadata", "splitbrain", "browser"]
        .into_iter()
        .try_fold(manifest.as_item(), |table, key| table.get(key));
    setting
        .map_or(Some(true), |setting| setting.as_bool())
        .ok_or_else(|| format!("`browser` in {} must be true or false", path.display()).into())
}

impl Workspace<'_> {
    /// If the exercise turns on Tokio's feature `net`, this puts [`NO_SOCKETS`] in place of
    /// `tokio::net`, and adds a manifest without that feature to the sources.
    fn without_sockets(&self, sources: &Files) -> Result<Files, Box<dyn Error>> {
        let mut sources = sources.clone();
        let mut manifest: DocumentMut =
            formats::text::read(&self.exercise.folder.join("Cargo.toml"))?.parse()?;
        let features = ["dependencies", "tokio", "features"]
            .into_iter()
            .try_fold(manifest.as_item_mut(), |table, key| table.get_mut(key))
            .and_then(|features| features.as_array_mut());
        if let Some(features) = features
            && features.iter().any(|it| it.as_str() == Some("net"))
        {
            features.retain(|it| it.as_str() != Some("net"));
            for text in sources.values_mut() {
                *text = text.replace("tokio::net::", "crate::no_sockets::");
            }
            *sources.entry(ROOT_FILE.to_owned()).or_default() += NO_SOCKETS;
            sources.insert("Cargo.toml".to_owned(), manifest.to_string());
        }
        Ok(sources)
    }

    pub fn compile_for_browser(&self, sources: &Files) -> Result<Vec<u8>, Box<dyn Error>> {
        let mut cargo = self.cargo_build(&self.without_sockets(sources)?)?;
        cargo.args(["--release", "--target", TARGET]);
        cargo.args(PROFILE.map(|setting| format!("--config=profile.release.{setting}")));
        // The messages of panics name source files, and the book may be published.
        let course = self
            .exercise
            .folder
            .ancestors()
            .nth(2)
            .map(std::path::absolute);
        let private: [Option<PathBuf>; 2] = [std::env::home_dir(), course.and_then(Result::ok)];
        let remapped = private
            .iter()
            .flatten()
            .map(|it| format!("--remap-path-prefix={}=", it.display()));
        let flags = toml_edit::Array::from_iter(remapped.chain(["--cap-lints=warn".to_owned()]));
        cargo.arg(format!("--config=target.{TARGET}.rustflags={flags}"));
        cargo
            .env_remove("RUSTFLAGS")
            .env_remove("CARGO_ENCODED_RUSTFLAGS");
        match super::build_executable(&mut cargo) {
            Ok(module) => Ok(std::fs::read(module)?),
            // The code of "can't find crate for `core`".
            Err(super::SimulationError::Rejected { diagnostics })
                if diagnostics.contains("E0463") =>
            {
                Err(MissingTarget.into())
            }
            Err(error) => Err(error.into()),
        }
    }
}
