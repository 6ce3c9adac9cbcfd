//! The parts that we need of the JSON that cargo prints during a build.

use std::path::PathBuf;

use serde::Deserialize;

#[derive(Deserialize)]
#[serde(tag = "reason", rename_all = "kebab-case")]
pub enum Event {
    CompilerArtifact(Artifact),
    CompilerMessage {
        manifest_path: PathBuf,
        message: Message,
    },
    BuildScriptExecuted(BuildScript),
}

impl Event {
    /// Parses a line of cargo's output. Returns `None` for other events, and for plain text.
    pub fn parse(line: &str) -> Option<Self> {
        serde_json::from_str(line).ok()
    }
}

/// A compiled library, program or test program.
#[derive(Deserialize)]
pub struct Artifact {
    pub package_id: String,
    pub manifest_path: PathBuf,
    pub target: Target,
    pub profile: Profile,
    pub filenames: Vec<String>,
    pub executable: Option<PathBuf>,
    /// Whether cargo has reused the files of an earlier build.
    pub fresh: bool,
}

impl Artifact {
    /// Whether the package is in a folder of the student's, rather than downloaded.
    pub fn is_local(&self) -> bool {
        self.package_id.starts_with("path+")
    }

    pub fn has_kind(&self, kind: TargetKind) -> bool {
        self.target.kind.first() == Some(&kind)
    }

    /// Whether this is a program itself, rather than a library or a program's tests.
    pub fn is_program(&self) -> bool {
        self.has_kind(TargetKind::Bin) && !self.profile.test
    }
}

#[derive(Deserialize)]
pub struct BuildScript {
    pub out_dir: PathBuf,
}

#[derive(Deserialize)]
pub struct Target {
    kind: Vec<TargetKind>,
    pub src_path: PathBuf,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TargetKind {
    Lib,
    Bin,
    CustomBuild,
    #[serde(other)]
    Other,
}

#[derive(Deserialize)]
pub struct Profile {
    pub opt_level: String,
    pub test: bool,
}

/// An error, a warning or a note from the compiler.
#[derive(Deserialize)]
pub struct Message {
    pub level: String,
    pub message: String,
    pub code: Option<Code>,
    pub rendered: Option<String>,
    spans: Vec<Span>,
}

impl Message {
    /// Returns the place that the message is about. For code from a macro, this is the macro's
    /// call. Linker errors and summaries have no place.
    pub fn place(&self) -> Option<&Span> {
        let mut span = self.spans.iter().find(|span| span.is_primary)?;
        while let Some(expansion) = &span.expansion {
            span = &expansion.span;
        }
        Some(span)
    }
}

#[derive(Deserialize)]
pub struct Code {
    pub code: String,
}

#[derive(Deserialize)]
pub struct Span {
    pub file_name: String,
    pub line_start: usize,
    is_primary: bool,
    expansion: Option<Box<Expansion>>,
}

#[derive(Deserialize)]
struct Expansion {
    span: Span,
}
