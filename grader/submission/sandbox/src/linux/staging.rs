//! Gives a command of the profile `unprivileged` a copy of the files that it needs.
//!
//! That profile has only file permissions, and its user cannot enter folders such as `/root`. So
//! whatever the command needs from such a folder is copied to a temporary one, which no other user
//! can enter: `/root/a` becomes `/tmp/.tmpXYZ/root/a`. The command is given those paths instead.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};

use nix::libc;
use tempfile::TempDir;

use super::super::command::Command;
use super::super::error::{During, Trouble};
use super::super::outcome::Output;
use super::namespace::spare_users;

/// The copies for one run of a command. Dropping this deletes them.
pub(crate) struct Staging {
    folder: TempDir,
    /// The ID of the user and the group that can reach the copies.
    user: u32,
    /// The folders and files whose paths now lead into `folder`.
    moved: Vec<PathBuf>,
    writable: Option<PathBuf>,
}

impl Staging {
    /// Chooses a user for `command`, and copies what that user could not read.
    pub(crate) fn new(command: &Command) -> Result<Self, Trouble> {
        let step = Trouble::COPYING_STEP;
        let mut parent = std::env::temp_dir();
        if parent.is_relative() || !is_public(&parent) {
            parent = "/tmp".into();
        }
        let folder = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(parent)
            .during(step)?;
        let [own, shared] = spare_users();
        let give_to = |id| chown(&folder, Some(0), Some(id)).map(|()| id);
        let user = give_to(own).or_else(|_| give_to(shared));

        let needed = command.readable.iter().chain(&command.writable);
        let needed: Vec<&PathBuf> = needed.filter(|path| path.exists()).collect();
        let closed = needed
            .iter()
            .filter_map(|path| path.ancestors().filter(|above| !is_public(above)).last());
        let moved = closed.map(Path::to_owned).chain(command.writable.clone());
        let staging = Self {
            user: user.during(Trouble::USER_STEP)?,
            folder,
            moved: moved.collect(),
            writable: command.writable.clone(),
        };
        staging.fill(&needed).during(step)?;
        Ok(staging)
    }

    fn fill(&self, needed: &[&PathBuf]) -> io::Result<()> {
        for path in needed.iter().filter(|path| self.is_moved(path)) {
            copy_in(path, &self.place_of(path))?;
        }
        if let Some(writable) = &self.writable {
            chown(self.place_of(writable), Some(self.user), None)?;
        }
        fs::set_permissions(&self.folder, Permissions::from_mode(0o710))
    }

    fn is_moved(&self, path: &Path) -> bool {
        self.moved.iter().any(|moved| path.starts_with(moved))
    }

    fn place_of(&self, path: &Path) -> PathBuf {
        match path.strip_prefix("/") {
            Ok(inner) if self.is_moved(path) => self.folder.path().join(inner),
            _ => path.to_owned(),
        }
    }

    /// Rewrites the paths in an argument or a variable, such as `name=/a/b` or `/a:/b`.
    fn rewrite(&self, text: &str) -> String {
        const SEPARATORS: [char; 2] = ['=', ':'];
        let mut rewritten = String::new();
        for part in text.split_inclusive(SEPARATORS) {
            if self.is_moved(part.trim_end_matches(SEPARATORS).as_ref()) {
                rewritten += &self.folder.path().to_string_lossy();
            }
            rewritten += part;
        }
        rewritten
    }

    /// Returns `command` as it runs on the copies.
    pub(crate) fn adapt(&self, command: &Command) -> Command {
        let mut command = command.clone();
        command.user = Some(self.user);
        command.program = self.place_of(&command.program);
        command.folder = self.place_of(&command.folder);
        command.writable = command.writable.map(|path| self.place_of(&path));
        let values = command.environment.iter_mut().map(|(_, value)| value);
        for text in command.arguments.iter_mut().chain(values) {
            *text = self.rewrite(text);
        }
        command
    }

    /// Fetches the files that the command has left directly in its writable folder, restores the
    /// original paths in its `output`, and deletes the copies.
    pub(crate) fn finish(self, mut output: Output) -> Result<Output, Trouble> {
        if let Some(writable) = &self.writable {
            copy_out(&self.place_of(writable), writable).during("fetching a command's files")?;
        }
        let prefix = self.folder.path().to_string_lossy().into_owned();
        for stream in [&mut output.stdout, &mut output.stderr] {
            stream.text = stream.text.replace(&prefix, "");
        }
        self.folder.close().during("deleting a command's files")?;
        Ok(output)
    }
}

/// Whether every user can read `path`, or enter it if it is a folder.
fn is_public(path: &Path) -> bool {
    let allows_others = |path: &Path| {
        path.metadata().is_ok_and(|found| {
            let needed = if found.is_dir() { 0o001 } else { 0o004 };
            found.permissions().mode() & needed != 0
        })
    };
    path.canonicalize()
        .is_ok_and(|real| real.ancestors().all(allows_others))
}

/// Copies a file or folder so that anyone who can reach the copy can read it. A toolchain has
/// hundreds of megabytes, so files are linked where possible.
fn copy_in(from: &Path, to: &Path) -> io::Result<()> {
    let found = match from.metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        found => found?,
    };
    if found.is_dir() {
        create_public_folder(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy_in(&from.join(&name), &to.join(&name))?;
        }
    } else if found.is_file() && !to.exists() {
        to.parent().map_or(Ok(()), create_public_folder)?;
        // A link has the permissions of the original.
        let is_read_only = found.permissions().mode() & 0o006 == 0o004;
        if !is_read_only || fs::hard_link(from.canonicalize()?, to).is_err() {
            fs::copy(from, to)?;
            fs::set_permissions(to, Permissions::from_mode(0o755))?;
        }
    }
    Ok(())
}

/// Works like [`fs::create_dir_all`], whatever the umask is.
fn create_public_folder(folder: &Path) -> io::Result<()> {
    if !folder.exists() {
        folder.parent().map_or(Ok(()), create_public_folder)?;
    }
    // A path that ends with `..` exists as soon as its parent does.
    if !folder.exists() {
        fs::create_dir(folder)?;
        fs::set_permissions(folder, Permissions::from_mode(0o755))?;
    }
    Ok(())
}

/// Copies the new regular files of `from` into `to`. We are root, so a link must not be followed.
fn copy_out(from: &Path, to: &Path) -> io::Result<()> {
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let copy = to.join(entry.file_name());
        if !entry.file_type()?.is_file() || copy.exists() {
            continue;
        }
        let flags = libc::O_NOFOLLOW | libc::O_NONBLOCK;
        let mut file = File::options()
            .read(true)
            .custom_flags(flags)
            .open(entry.path())?;
        let mode = file.metadata()?.permissions().mode() & 0o755;
        let mut copy = File::options()
            .write(true)
            .create_new(true)
            .mode(mode)
            .open(copy)?;
        io::copy(&mut file, &mut copy)?;
    }
    Ok(())
}
