//! Reads commits from a student's git repository, without running anything that it contains.
//!
//! Nothing is ever checked out. A commit is packed by a git that sees only the repository's objects,
//! and so knows nothing of its configuration, hooks, filters, submodules or replacement refs.

use std::fs;
use std::io::{self, BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use formats::exported::Record;

use super::error::DownloadError;
use super::item::Item;
use super::lay_out::{GENERATED, MAX_FILES, MAX_TOTAL_MIB, is_generated, too_large};
use super::push_log::{BRANCHES, TAGS, as_cell};
use crate::note::excerpt;

/// Overrides the commit's `.gitattributes`, which could otherwise change or hide its files.
const ATTRIBUTES: &str =
    "* -export-ignore -export-subst -filter -ident -text -working-tree-encoding\n";
/// The sources of a workspace's tools are the course's, and are most of what there is to unpack.
const WITHOUT_TOOLS: &str = "/tools/*/ export-ignore\n";
/// Build output counts against the limits only beyond this many entries.
const MAX_GENERATED_FILES: usize = 500_000;
/// The length of an id in a repository that uses SHA-256, and the settings for reading one.
const SHA256_LEN: usize = 64;
const SHA256_CONFIG: &str =
    "[core]\nrepositoryformatversion = 1\n[extensions]\nobjectformat = sha256\n";

/// A clone or a bare repository.
#[derive(Debug, Clone)]
pub(super) struct Repository {
    git_dir: PathBuf,
    is_bare: bool,
}

/// Where a branch or a tag points.
#[derive(Debug)]
pub(super) struct Tip {
    /// The full name.
    pub(super) name: String,
    /// The id of the commit, or of an annotated tag.
    pub(super) id: String,
    pub(super) commit: String,
}

/// What the list of a commit's files shows.
#[derive(Debug, Default)]
struct Contents {
    /// The paths of its submodules.
    submodules: Vec<String>,
    /// Whether its root is that of an exported workspace.
    is_workspace: bool,
}

impl Repository {
    /// Returns the repository in `folder`. A `.git` that only points elsewhere is not followed.
    pub(super) fn at(folder: &Path) -> Option<Self> {
        let is_bare = !is_folder(&folder.join(".git"));
        let git_dir = std::path::absolute(folder.join(if is_bare { "" } else { ".git" })).ok()?;
        is_folder(&git_dir.join("objects")).then_some(Self { git_dir, is_bare })
    }

    /// Returns the branches and tags. For a clone, these are the server's branches as of the last fetch,
    /// unless it has none.
    pub(super) fn tips(&self) -> io::Result<Vec<Tip>> {
        const REMOTE: &str = "refs/remotes/origin/";
        // This is the only command that reads the repository's configuration. Listing refs starts
        // no program unless git fetches a missing object, which `git` forbids.
        let format = "--format=%(refname) %(objectname) %(*objectname)";
        let listed = run(git(&self.git_dir).args(["for-each-ref", format, BRANCHES, TAGS, REMOTE]))
            .map_err(|error| io::Error::other(format!("git cannot list its branches: {error}")))?;
        let tips = listed.lines().filter_map(|line| {
            let mut words = line.split_whitespace().map(str::to_owned);
            let (name, id) = words.next().zip(words.next())?;
            let commit = words.next().unwrap_or_else(|| id.clone());
            Some(Tip { name, id, commit })
        });
        let (mut remote, mut tips): (Vec<_>, Vec<_>) =
            tips.partition(|it| it.name.starts_with(REMOTE));
        // `origin/HEAD` only points to the server's default branch.
        remote.retain(|tip| tip.name[REMOTE.len()..] != *"HEAD");
        if !self.is_bare && !remote.is_empty() {
            tips.retain(|tip| tip.name.starts_with(TAGS));
            for mut tip in remote {
                tip.name.replace_range(..REMOTE.len(), BRANCHES);
                tips.push(tip);
            }
        }
        for tip in &mut tips {
            tip.name = as_cell(&tip.name);
        }
        Ok(tips)
    }

    /// Packs a `commit` of the submission `label` into a tar archive in the empty `folder`, and
    /// returns its path. Build output and the sources of a workspace's tools are left out.
    pub(super) fn pack(
        &self,
        label: &str,
        commit: &str,
        folder: &Path,
    ) -> Result<PathBuf, DownloadError> {
        let unwritable = |cause| DownloadError::unwritable(folder, cause);
        let git_dir = folder.join("git");
        create_empty(&git_dir, commit).map_err(unwritable)?;
        let contents = list(label, self.with_objects(&git_dir), commit)?;
        fs::write(git_dir.join("info/attributes"), attributes(&contents)).map_err(unwritable)?;

        // If git wrote the file itself, a full disk would look like a fault of the repository.
        let archive = folder.join("commit.tar");
        let mut file = fs::File::create(&archive).map_err(unwritable)?;
        let mut command = self.with_objects(&git_dir);
        command.args(["archive", "--format=tar", commit]);
        let child = command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
        let mut child = child.map_err(DownloadError::Git)?;
        let copied = io::copy(&mut child.stdout.take().expect("it is piped"), &mut file);
        let status = child.wait().map_err(DownloadError::Git)?;
        copied.map_err(unwritable)?;
        if !status.success() {
            return Err(DownloadError::CommitMissing);
        }
        Ok(archive)
    }

    /// Returns the paths of the submodules in a `commit`.
    pub(super) fn submodules(
        &self,
        commit: &str,
        scratch: &Path,
    ) -> Result<Vec<String>, DownloadError> {
        let unwritable = |cause| DownloadError::unwritable(scratch, cause);
        let git_dir = tempfile::tempdir_in(scratch).map_err(unwritable)?;
        create_empty(git_dir.path(), commit).map_err(unwritable)?;
        Ok(list("", self.with_objects(git_dir.path()), commit)?.submodules)
    }

    /// Prepares a git for the empty repository `git_dir`, which borrows the objects of this one.
    fn with_objects(&self, git_dir: &Path) -> Command {
        let mut command = git(git_dir);
        command.env("GIT_OBJECT_DIRECTORY", self.git_dir.join("objects"));
        command
    }
}

/// Checks whether `item` is a repository without a working tree.
pub(super) fn is_bare(item: &Item) -> bool {
    let mut parts = ["HEAD", "objects", "refs"].iter();
    item.is_folder && parts.all(|name| item.contains(name)) && !item.contains(".git")
}

/// Fails if git cannot be started.
pub(super) fn check_git() -> Result<(), DownloadError> {
    let version = run(Command::new("git").arg("--version"));
    version.map(drop).map_err(DownloadError::Git)
}

fn is_folder(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|it| it.is_dir())
}

/// Creates a repository without objects, whose ids have the format of this `commit`.
fn create_empty(git_dir: &Path, commit: &str) -> io::Result<()> {
    fs::create_dir_all(git_dir.join("refs"))?;
    fs::create_dir_all(git_dir.join("info"))?;
    if commit.len() == SHA256_LEN {
        fs::write(git_dir.join("config"), SHA256_CONFIG)?;
    }
    fs::write(git_dir.join("HEAD"), "ref: refs/heads/main\n")
}

/// Returns the attributes with which git packs a commit that has these `contents`.
fn attributes(contents: &Contents) -> String {
    let mut attributes = ATTRIBUTES.to_owned();
    for name in GENERATED {
        attributes += &format!("{name}/ export-ignore\n**/src/**/{name}/ -export-ignore\n");
    }
    if contents.is_workspace {
        attributes += WITHOUT_TOOLS;
    }
    attributes
}

/// Lists a commit, and applies the limits of a download to it. A tiny repository can describe
/// billions of files or folders, so this stops at the first entry too many.
fn list(label: &str, mut git: Command, commit: &str) -> Result<Contents, DownloadError> {
    git.args(["ls-tree", "-r", "-t", "-z", "--long", commit]);
    let child = git.stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
    let mut child = child.map_err(DownloadError::Git)?;
    let entries = BufReader::new(child.stdout.take().expect("it is piped")).split(0);

    let mut bytes = 0_u64;
    let mut count = 0;
    let mut contents = Contents::default();
    // The entries of a folder follow it, so only the last generated one has to be remembered.
    let mut generated = None::<String>;
    for (index, entry) in entries.map_while(Result::ok).enumerate() {
        let entry = String::from_utf8_lossy(&entry);
        let (fields, path) = entry.split_once('\t').unwrap_or_default();
        if index < MAX_GENERATED_FILES && generated.as_ref().is_some_and(|it| path.starts_with(it))
        {
            continue;
        }
        // The fields are the mode, the type, the id and the size, which is a dash for a folder.
        match fields.split_whitespace().collect::<Vec<_>>()[..] {
            [_, "tree", ..] if is_generated(path) => generated = Some(format!("{path}/")),
            [_, "commit", ..] => contents.submodules.push(path.to_owned()),
            [.., size] => bytes = bytes.saturating_add(size.parse().unwrap_or(0)),
            [] => {}
        }
        contents.is_workspace |= path == Record::PATH;
        count += 1;
        if count > MAX_FILES {
            // This fails only if git has already ended.
            let _ = child.kill();
            break;
        }
    }
    let status = child.wait().map_err(DownloadError::Git)?;

    if count > MAX_FILES {
        Err(too_large(label, &format!("{MAX_FILES} files and folders")))
    } else if bytes > MAX_TOTAL_MIB << 20 {
        Err(too_large(label, &format!("{MAX_TOTAL_MIB} MiB")))
    } else if !status.success() {
        Err(DownloadError::CommitMissing)
    } else {
        Ok(contents)
    }
}

/// Prepares a git that ignores this computer's settings, and that may not fetch anything.
fn git(git_dir: &Path) -> Command {
    let mut command = Command::new("git");
    // Clearing the whole environment would make Rust fork, which gets slower as the class grows.
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("GIT_") {
            command.env_remove(name);
        }
    }
    command
        .env_remove("HOME")
        .env_remove("XDG_CONFIG_HOME")
        .env("GIT_DIR", git_dir)
        .env("GIT_CONFIG_NOSYSTEM", "1")
        .env("GIT_ALLOW_PROTOCOL", "")
        .env("GIT_NO_LAZY_FETCH", "1")
        .stdin(Stdio::null());
    command
}

/// Returns what a command prints. If it fails, the error has its message.
fn run(command: &mut Command) -> io::Result<String> {
    let output = command.output()?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(excerpt(&message)));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}
