//! Finding the folder of a download that holds the hand-ins, and the form of their names.

use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

use zip::result::ZipError;

use super::error::DownloadError;
use super::gather::gather;
use super::item::{Inside, Item};
use super::packed::{Archive, Refused};
use super::{Download, LeftAside, Options, Platform, form};

/// How many folders may lie around the hand-ins, one in the other: what browsers, platforms and
/// people add.
const MOST_AROUND: usize = 4;

const MANIFEST: &str = "Cargo.toml";
/// A crate's name stands at the top.
const LONGEST_MANIFEST: u64 = 16 << 10;

pub(super) fn open(path: &Path, options: &Options) -> Result<Download, DownloadError> {
    let (whole, refused) = start(path)?;
    let mut aside: Vec<LeftAside> = refused
        .into_iter()
        .map(|(path, why)| LeftAside {
            path,
            why: why.to_owned(),
        })
        .collect();
    let levels = levels(path, &whole)?;
    let (platform, level) = choose(path, &levels, options)?;
    for (above, around) in levels.iter().take(level).enumerate() {
        let below = levels[above + 1].0.name.as_str();
        let beside = around.1.items.iter().filter(|item| item.name != below);
        aside.extend(beside.map(|item| LeftAside {
            path: item.name.clone(),
            why: "is outside the folder with the submissions".to_owned(),
        }));
    }
    let (folder, inside) = &levels[level];
    aside.extend(inside.refused.iter().map(|(path, why)| LeftAside {
        path: path.clone(),
        why: (*why).to_owned(),
    }));
    let (hand_ins, more) = gather(platform, folder, &inside.items, options)
        .map_err(|cause| DownloadError::unreadable(path, cause))?;
    aside.extend(more);
    if hand_ins.is_empty() {
        return Err(DownloadError::NoHandIns {
            path: path.to_owned(),
            found: aside.first().map_or_else(
                || "it is empty".to_owned(),
                |first| match aside.len() {
                    1 => first.to_string(),
                    more => format!("{first}, and {} more were skipped", more - 1),
                },
            ),
        });
    }
    Ok(Download {
        platform,
        hand_ins,
        left_aside: aside,
    })
}

/// The whole download as one folder.
fn start(path: &Path) -> Result<(Item, Refused), DownloadError> {
    let unreadable = |cause| DownloadError::unreadable(path, cause);
    match std::fs::metadata(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Err(DownloadError::NoSuchPath(path.to_owned()));
        }
        Err(error) => return Err(unreadable(error)),
        Ok(metadata) if metadata.is_dir() => return Ok((Item::on_disk(path), Vec::new())),
        Ok(_) => {}
    }
    let mut begin = Vec::new();
    let file = File::open(path).map_err(unreadable)?;
    file.take(512).read_to_end(&mut begin).map_err(unreadable)?;
    if let Some(what) = no_zip(&begin) {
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

/// What a file is that does not begin as a zip does. The name is not asked: browsers change it.
fn no_zip(begin: &[u8]) -> Option<&'static str> {
    let text = String::from_utf8_lossy(begin).trim_start().to_lowercase();
    match begin {
        [b'P', b'K', ..] => None,
        [] => Some("empty (0 bytes); download it again"),
        _ if text.starts_with("<!doctype") || text.starts_with("<html") => Some(
            "a web page, not a zip, which happens when you download without being logged in; download it in the browser",
        ),
        _ => Some("neither a folder nor a zip; unpack it, and pass the folder"),
    }
}

/// The folder itself, and those inside it for as long as there is only one to go into.
fn levels(path: &Path, whole: &Item) -> Result<Vec<(Item, Inside)>, DownloadError> {
    let mut folder = whole.clone();
    let mut levels = Vec::new();
    loop {
        let inside = folder
            .inside()
            .map_err(|cause| DownloadError::unreadable(folder.path().unwrap_or(path), cause))?;
        let mut hand_ins = inside
            .items
            .iter()
            .filter(|item| form::may_be_hand_in(item));
        let only = hand_ins.next().filter(|item| item.is_folder).cloned();
        let only = only.filter(|_| hand_ins.next().is_none());
        levels.push((folder, inside));
        match only {
            Some(inner) if levels.len() <= MOST_AROUND => folder = inner,
            _ => return Ok(levels),
        }
    }
}

/// The platform, and which of the levels holds the hand-ins.
fn choose(
    path: &Path,
    levels: &[(Item, Inside)],
    options: &Options,
) -> Result<(Platform, usize), DownloadError> {
    if let Some(prefix) = options.prefix.as_deref() {
        let begins = |item: &Item| form::without_prefix(&item.name, prefix).is_some();
        let found = levels
            .iter()
            .position(|(_, inside)| inside.items.iter().any(begins));
        if let Some(level) = found {
            let mut named = levels[level].1.items.iter().filter(|item| begins(item));
            let platform = if named.any(is_checkout) {
                Platform::Checkouts
            } else {
                Platform::Plain
            };
            return Ok((platform, level));
        }
    }
    let known = levels.iter().enumerate().find_map(|(level, (_, inside))| {
        let platform = form::of(&inside.items, &options.time_zone)?;
        Some((platform, level))
    });
    if let Some(known) = known {
        return Ok(known);
    }
    if let Some(prefix) = &options.prefix {
        return Err(DownloadError::PrefixUnknown {
            path: path.to_owned(),
            prefix: prefix.clone(),
            found: some_names(&levels[0].1.items),
        });
    }
    plain(path, levels, options)
}

/// The level at which each name stands for a student.
fn plain(
    path: &Path,
    levels: &[(Item, Inside)],
    options: &Options,
) -> Result<(Platform, usize), DownloadError> {
    let is_among = |item: &Item, names: &[String]| {
        let own = form::stem(&item.name).unwrap_or(&item.name);
        names.iter().any(|name| name.eq_ignore_ascii_case(own))
    };
    for (level, (_, inside)) in levels.iter().enumerate() {
        let part = inside.items.iter().find(|item| is_part_of_crate(item));
        if let (0, Some(part)) = (level, part) {
            return Err(DownloadError::OneHandIn {
                path: path.to_owned(),
                found: part.name.clone(),
            });
        }
        let mut hand_ins = inside
            .items
            .iter()
            .filter(|item| form::may_be_hand_in(item));
        if hand_ins
            .clone()
            .any(|item| is_among(item, &options.students))
        {
            return Ok((Platform::Plain, level));
        }
        let is_work =
            |item: &Item| is_called_as_its_crate(item) || is_among(item, &options.exercises);
        if level > 0 && (part.is_some() || hand_ins.clone().all(is_work)) {
            // The folder around it is a student's.
            return Ok((Platform::Plain, level - 1));
        }
        if hand_ins.nth(1).is_some() {
            return Ok((Platform::Plain, level));
        }
    }
    Ok((Platform::Plain, 0))
}

/// Whether something is what a crate or a workspace has at its top.
fn is_part_of_crate(item: &Item) -> bool {
    match &*item.name {
        MANIFEST | "lib.rs" => !item.is_folder,
        "src" | "crates" => item.is_folder,
        _ => false,
    }
}

/// Whether a folder is named after the crate in it, and so hardly after a student.
fn is_called_as_its_crate(folder: &Item) -> bool {
    let inside = folder.inside().unwrap_or_default().items;
    let manifest = inside.iter().find(|item| item.name == MANIFEST);
    let text = manifest.and_then(|manifest| manifest.begin(LONGEST_MANIFEST).ok());
    let text = String::from_utf8_lossy(text.as_deref().unwrap_or_default()).into_owned();
    let name = text.lines().find_map(|line| {
        let value = line.trim().strip_prefix("name")?.trim().strip_prefix('=')?;
        Some(value.trim().trim_matches(['"', '\'']).replace('_', "-"))
    });
    name == Some(folder.name.to_lowercase().replace('_', "-"))
}

/// Whether a folder is a repository, or was made from one.
fn is_checkout(item: &Item) -> bool {
    [".git", ".github", ".classroom50.yml"]
        .iter()
        .any(|name| item.holds(name))
}

fn some_names(items: &[Item]) -> String {
    let names: Vec<String> = items
        .iter()
        .take(3)
        .map(|item| format!("`{}`", item.name))
        .collect();
    match (names.len(), items.len()) {
        (0, _) => "it is empty".to_owned(),
        (few, all) if few < all => format!("it holds {} and {} more", names.join(", "), all - few),
        _ => format!("it holds {}", names.join(", ")),
    }
}
