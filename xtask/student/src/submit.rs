//! Implements `submit`, which writes a zip file for the student to upload.

use std::collections::BTreeMap;
use std::io::{Cursor, Write};
use std::path::Path;

use formats::catalogue::Exercise;
use formats::exported::{LARGEST_DOCUMENT, is_document, is_supplied, read_at_most};
use formats::version::Version;
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, System, ZipWriter};

use crate::check;
use crate::exit::{FINDINGS, Failure, SUCCESS};
use crate::terminal::{self, wrap};
use crate::workspace::Workspace;
use crate::{sources, state};

/// The contents of files, by their path in the exercise's folder.
type Contents = BTreeMap<String, Vec<u8>>;

pub fn command(workspace: &Workspace, exercise: &Exercise) -> Result<u8, Failure> {
    let package = &exercise.spec.package;
    let folder = workspace.folder(exercise);
    let library = sources::library(&folder)?.map_err(Failure::findings)?;
    let sources::RustFiles {
        mut files,
        mut unreadable,
    } = sources::rust_files(&folder)?;
    files.extend(library.clone());
    let mut packed: Contents = files
        .into_iter()
        .map(|(path, text)| (path, text.into()))
        .collect();
    let mut documents = Vec::new();
    let mut left_out = Vec::new();
    for path in other_files(&folder, &packed) {
        if !is_document(&path) {
            left_out.push(path);
            continue;
        }
        match read_at_most(&folder.join(&path), LARGEST_DOCUMENT) {
            Ok(bytes) => {
                packed.insert(path.clone(), bytes);
                documents.push(path);
            }
            Err(error) => unreadable.push(format!("{path} is not packed: {error}")),
        }
    }
    let count = match packed.len() {
        1 => "1 file".to_owned(),
        count => format!("{count} files"),
    };
    if let Some(version) = workspace.version(exercise) {
        packed.insert(Version::FILE.to_owned(), format!("{version}\n").into());
    }
    let archive = pack(package, &packed).map_err(Failure::bug)?;
    let name = format!("{package}.zip");
    // Write the archive before checking it, in case the student is close to a deadline.
    state::replace(&workspace.root().join(&name), &archive)?;

    terminal::print(&format!(
        "Wrote {}: {count} from crates/{package}.\n",
        workspace.root().join(&name).display()
    ));
    if !documents.is_empty() {
        let text = format!("Packed for any marks by hand: {}.", documents.join(", "));
        terminal::print(&wrap(&text, ""));
    }
    if !left_out.is_empty() {
        terminal::print(&wrap(
            &format!("Left out, not graded: {}.", left_out.join(", ")),
            "",
        ));
    }
    for message in unreadable {
        terminal::print(&wrap(&format!("{message}."), ""));
    }

    let checked = check::run_on(workspace, exercise, &library, &|| false, &mut drop)?;
    check::record(workspace, exercise, &checked.outcome)?;
    terminal::print(&check::findings(exercise, &checked, false));
    if !checked.outcome.can_be_graded() {
        terminal::print("This code would get no points. Correct it, and submit again.\n");
        return Ok(FINDINGS);
    }
    terminal::print(&format!("Upload {name} on your course page.\n"));
    Ok(SUCCESS)
}

/// Returns a zip archive that has the `files` inside `folder`. The same files always give the same
/// bytes.
fn pack(folder: &str, files: &Contents) -> ZipResult<Vec<u8>> {
    let options = SimpleFileOptions::DEFAULT
        .compression_method(CompressionMethod::Stored)
        .system(System::Unix)
        .unix_permissions(0o644);
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, bytes) in files {
        archive.start_file(format!("{folder}/{path}"), options)?;
        archive.write_all(bytes)?;
    }
    Ok(archive.finish()?.into_inner())
}

/// Lists the student's own files that are not `packed` yet.
fn other_files(folder: &Path, packed: &Contents) -> Vec<String> {
    sources::all_files(folder)
        .iter()
        .filter_map(|path| path.strip_prefix(folder).ok())
        .map(|path| path.to_string_lossy().replace('\\', "/"))
        .filter(|path| !is_supplied(path) && !packed.contains_key(path))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, read_to_string};

    use super::{Contents, pack};

    #[test]
    fn the_archive_has_every_name_and_text() {
        let files = [
            ("src/empty.rs", String::new()),
            ("src/größe.rs", "// ✓\r\n".to_owned()),
            ("src/lib.rs", "PK\u{5}\u{6}".repeat(20_000)),
        ];
        let files = Contents::from(files.map(|(path, text)| (path.to_owned(), text.into())));
        let packed = pack("quorum", &files).unwrap();
        let mut archive = zip::ZipArchive::new(Cursor::new(packed)).unwrap();
        assert_eq!(archive.len(), 3);
        for (path, text) in files {
            let file = archive.by_name(&format!("quorum/{path}")).unwrap();
            assert_eq!(file.unix_mode(), Some(0o100_644));
            assert_eq!(file.last_modified(), Some(zip::DateTime::DEFAULT));
            assert_eq!(read_to_string(file).unwrap().as_bytes(), text);
        }
    }
}
