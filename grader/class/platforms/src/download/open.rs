//! Opens a download, finds the folder with the submissions, and detects the platform.

use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

use toml::de::DeTable;
use zip::result::ZipError;

use super::error::DownloadError;
use super::gather::gather;
use super::item::{Item, Listing};
use super::packed::{Archive, Refused};
use super::repositories::{self, OtherRepositories, PushLog};
use super::{Download, LeftAside, Options, Platform, naming, repository};
use crate::note::list;

/// How many nested wrapper folders are searched. Browsers, platforms and people all add them.
const MAX_WRAPPER_DEPTH: usize = 4;

const MANIFEST: &str = "Cargo.toml";
/// How much of a manifest is read. The package's name is normally near the top.
const MAX_MANIFEST_BYTES: u64 = 16 << 10;

/// A folder that may be the one with the submissions.
struct Level {
    folder: Item,
    listing: Listing,
}

impl Level {
    /// Returns the items that could each be a submission.
    fn candidates(&self) -> Vec<&Item> {
        let items = self.listing.items.iter();
        items
            .filter(|item| naming::may_be_submission(item))
            .collect()
    }
}

pub(super) fn open(path: &Path, options: &Options) -> Result<Download, DownloadError> {
    let (root, refused) = open_root(path)?;
    let levels = descend(path, root, options)?;
    let (platform, depth) = locate_submissions(path, &levels, options)?;
    let Level { folder, listing } = &levels[depth];

    // A link to a student's work is not followed, but must not pass for a missing submission.
    for (name, _) in &listing.refused {
        let prefix = options.prefix.as_deref().unwrap_or_default();
        let id = naming::without_prefix(name, prefix).unwrap_or(name);
        let link = folder.path().unwrap_or(path).join(name);
        let claim = naming::read(platform, &Item::named(name), options);
        if options.names_student(id) || claim.is_some() {
            return Err(DownloadError::Link(link));
        }
    }

    // Report everything that was passed over on the way to the submissions.
    let skip = |path: &str, why: &str| LeftAside {
        path: path.to_owned(),
        why: why.to_owned(),
    };
    let mut skipped: Vec<_> = refused.iter().map(|(path, why)| skip(path, why)).collect();
    for (outer, inner) in levels[..depth].iter().zip(&levels[1..]) {
        for item in &outer.listing.items {
            if item.name != inner.folder.name {
                skipped.push(skip(
                    &item.name,
                    "is outside the folder with the submissions",
                ));
            }
        }
    }
    skipped.extend(listing.refused.iter().map(|(path, why)| skip(path, why)));

    let gather = |items: &[Item]| {
        gather(platform, folder, items, options)
            .map_err(|cause| DownloadError::unreadable(path, cause))
    };
    let log = push_log_for(path, platform, &listing.items, options)?;
    let ((hand_ins, unassigned), others) = match log {
        Some(log) => repositories::gather_with(log, &listing.items, options, gather)?,
        None => (gather(&listing.items)?, OtherRepositories::default()),
    };
    skipped.extend(unassigned);
    if hand_ins.is_empty() {
        let found = match skipped.as_slice() {
            [] => "it is empty".to_owned(),
            [only] => only.to_string(),
            [first, rest @ ..] => format!("{first}, and {} more were skipped", rest.len()),
        };
        return Err(DownloadError::NoHandIns {
            path: path.to_owned(),
            found,
        });
    }
    Ok(Download {
        platform: log.map_or(platform, |_| Platform::Checkouts),
        hand_ins,
        left_aside: skipped,
        push_log: log.map(|log| log.path.clone()),
        others,
    })
}

/// Returns the class's log of pushes if the `items` are repositories. Clones can also be graded as
/// plain folders, but bare repositories need a log.
fn push_log_for<'a>(
    path: &Path,
    platform: Platform,
    items: &[Item],
    options: &'a Options,
) -> Result<Option<&'a PushLog>, DownloadError> {
    if !matches!(platform, Platform::Checkouts | Platform::Plain) {
        return Ok(None);
    }
    let found = items.iter().find(|item| is_repository(item, options));
    match (found, &options.pushes) {
        (None, _) => Ok(None),
        (Some(item), _) if item.path().is_none() => {
            Err(DownloadError::PackedRepositories(path.to_owned()))
        }
        (Some(item), None) => Err(DownloadError::NoPushLog(item.name.clone())),
        (Some(_), Some(log)) => Ok(Some(log)),
    }
}

/// Checks whether `item` is graded by its commits, rather than by its files.
fn is_repository(item: &Item, options: &Options) -> bool {
    repository::is_bare(item) || options.pushes.is_some() && item.contains(".git")
}

/// Opens a folder or zip, and returns its root together with any zip entries that were refused.
fn open_root(path: &Path) -> Result<(Item, Refused), DownloadError> {
    let unreadable = |cause| DownloadError::unreadable(path, cause);
    match std::fs::metadata(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Err(DownloadError::NoSuchPath(path.to_owned()));
        }
        Err(error) => return Err(unreadable(error)),
        Ok(metadata) if metadata.is_dir() => return Ok((Item::on_disk(path), Vec::new())),
        Ok(_) => {}
    }

    let mut head = Vec::new();
    let file = File::open(path).map_err(unreadable)?;
    file.take(512).read_to_end(&mut head).map_err(unreadable)?;
    if let Some(what) = describe_non_zip(&head) {
        return Err(DownloadError::NotZip {
            path: path.to_owned(),
            what,
        });
    }

    let (archive, refused) = Archive::open(path).map_err(|error| match error {
        ZipError::Io(cause) if cause.kind() == ErrorKind::FileTooLarge => unreadable(cause),
        error => DownloadError::Damaged {
            path: path.to_owned(),
            cause: error.to_string(),
        },
    })?;
    Ok((Item::packed(archive), refused))
}

/// Describes a file by its first bytes, unless it is a zip. The extension is ignored, because
/// browsers sometimes change it.
fn describe_non_zip(head: &[u8]) -> Option<&'static str> {
    let text = String::from_utf8_lossy(head).trim_start().to_lowercase();
    match head {
        [b'P', b'K', ..] => None,
        [] => Some("empty (0 bytes); download it again"),
        _ if text.starts_with("<!doctype") || text.starts_with("<html") => Some(
            "a web page, not a zip, which happens when you download without being logged in; \
             download it in the browser",
        ),
        _ => Some("neither a folder nor a zip; unpack it, and pass the folder"),
    }
}

/// Lists `folder`, and keeps descending as long as the only candidate is another folder.
fn descend(path: &Path, mut folder: Item, options: &Options) -> Result<Vec<Level>, DownloadError> {
    let mut levels = Vec::new();
    loop {
        let listing = naming::list_submissions(&folder, options)
            .map_err(|cause| DownloadError::unreadable(folder.path().unwrap_or(path), cause))?;
        let level = Level { folder, listing };
        let inner = match level.candidates()[..] {
            [only] if only.is_folder && !is_repository(only, options) => Some(only.clone()),
            _ => None,
        };
        levels.push(level);
        match inner {
            Some(inner) if levels.len() <= MAX_WRAPPER_DEPTH => folder = inner,
            _ => return Ok(levels),
        }
    }
}

/// Returns the platform and the index of the level that holds the submissions.
fn locate_submissions(
    path: &Path,
    levels: &[Level],
    options: &Options,
) -> Result<(Platform, usize), DownloadError> {
    // The instructor's prefix takes precedence over the platforms' naming schemes.
    if let Some(prefix) = options.prefix.as_deref() {
        let has_prefix = |item: &&Item| naming::without_prefix(&item.name, prefix).is_some();
        for (depth, level) in levels.iter().enumerate() {
            let matching: Vec<_> = level.listing.items.iter().filter(has_prefix).collect();
            if matching.iter().any(|item| is_checkout(item)) {
                return Ok((Platform::Checkouts, depth));
            }
            if !matching.is_empty() {
                return Ok((Platform::Plain, depth));
            }
        }
    }

    for (depth, level) in levels.iter().enumerate() {
        if let Some(platform) = naming::detect_platform(&level.listing.items, options) {
            return Ok((platform, depth));
        }
    }

    match &options.prefix {
        Some(prefix) => Err(DownloadError::PrefixUnknown {
            path: path.to_owned(),
            prefix: prefix.clone(),
            found: describe_contents(&levels[0].listing.items),
        }),
        None => Ok((Platform::Plain, student_depth(path, levels, options)?)),
    }
}

/// Finds the level whose items are named after students, in a download without a naming scheme.
fn student_depth(path: &Path, levels: &[Level], options: &Options) -> Result<usize, DownloadError> {
    let is_student = |item: &&Item| options.names_student(&item.name);
    let is_exercise = |item: &&Item| {
        let stem = naming::stem(&item.name).unwrap_or(&item.name);
        let mut names = options.exercises.iter();
        is_named_after_its_crate(item) || names.any(|name| name.eq_ignore_ascii_case(stem))
    };

    for (depth, level) in levels.iter().enumerate() {
        let candidates = level.candidates();
        if candidates.iter().any(is_student) {
            return Ok(depth);
        }

        let items = &level.listing.items;
        let crate_part = items.iter().find(|item| is_part_of_crate(item));
        if depth == 0
            && let Some(part) = crate_part
        {
            return Err(DownloadError::OneHandIn {
                path: path.to_owned(),
                found: part.name.clone(),
            });
        }
        if depth > 0 && (crate_part.is_some() || candidates.iter().all(is_exercise)) {
            // We have gone one level too far, into the folder of the only student.
            return Ok(depth - 1);
        }
        if candidates.len() > 1 {
            return Ok(depth);
        }
    }
    Ok(0)
}

/// Checks whether `item` belongs at the top level of a crate or workspace.
fn is_part_of_crate(item: &Item) -> bool {
    match &*item.name {
        MANIFEST | "lib.rs" => !item.is_folder,
        "src" | "crates" => item.is_folder,
        _ => false,
    }
}

/// Checks whether a folder has the name of its crate, which is unlikely to be a student's id.
fn is_named_after_its_crate(folder: &Item) -> bool {
    let folder_name = folder.name.to_lowercase().replace('_', "-");
    package_name(folder).is_some_and(|name| name.replace('_', "-") == folder_name)
}

/// Reads the package's name from the manifest in `folder`.
fn package_name(folder: &Item) -> Option<String> {
    let items = folder.list().ok()?.items;
    let file = items.iter().find(|item| item.name == MANIFEST)?;
    let bytes = file.read_up_to(MAX_MANIFEST_BYTES).ok()?;
    let text = String::from_utf8_lossy(&bytes);

    // The manifest may be truncated or have mistakes, which need not affect the name.
    let (manifest, _errors) = DeTable::parse_recoverable(&text);
    let package = manifest.get_ref().get("package")?.get_ref();
    Some(package.get("name")?.get_ref().as_str()?.to_owned())
}

/// Whether a folder is a repository, or was made from one.
fn is_checkout(item: &Item) -> bool {
    item.contains(".git")
        || item.contains(".classroom50.yml")
        || item.contains(".classroom50.yaml")
        || item.contains(".github") && !has_only_our_workflow(item)
}

/// Every exported workspace has a workflow, which therefore says nothing about where it has been.
fn has_only_our_workflow(workspace: &Item) -> bool {
    let list = |folder: &Item| folder.list_with(|_| true).unwrap_or_default().items;
    let github = list(workspace).into_iter().find(|it| it.name == ".github");
    let inside: Vec<Item> = github.iter().flat_map(list).collect();
    matches!(&inside[..], [only] if matches!(&list(only)[..], [file] if file.name == "check.yml"))
}

fn describe_contents(items: &[Item]) -> String {
    if items.is_empty() {
        return "it is empty".to_owned();
    }
    let names = items.iter().map(|item| format!("`{}`", item.name));
    format!("it holds {}", list(names, 3))
}
