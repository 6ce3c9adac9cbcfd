//! Groups the files and folders of a download into submissions.

use std::collections::{BTreeMap, HashMap};
use std::io;

use super::claim::{Claim, person};
use super::item::Item;
use super::lay_out::{Content, Piece, join};
use super::push_log::without_suffix;
use super::{HandIn, LeftAside, Options, Platform, blackboard, canvas, gradescope, ilias, naming};
use crate::person::IdKind;

/// How much of a Blackboard receipt is read. Real ones have only a few lines.
const MAX_RECEIPT_BYTES: u64 = 64 << 10;

/// A submission whose files are still being collected.
#[derive(Default)]
struct PartialSubmission {
    claim: Claim,
    places: Vec<String>,
    pieces: Vec<Piece>,
}

/// Groups the `items` of `folder` into submissions, and also returns the items that were skipped.
/// Fails if Gradescope's metadata is too large.
pub(super) fn gather(
    platform: Platform,
    folder: &Item,
    items: &[Item],
    options: &Options,
) -> io::Result<(Vec<HandIn>, Vec<LeftAside>)> {
    let mut skipped = Vec::new();
    let mut skip = |item: &Item, why: &str| {
        skipped.push(LeftAside {
            path: item.name.clone(),
            why: why.to_owned(),
        });
    };

    // Parse each name, and group the items by the submission that they claim to belong to.
    let mut parts: BTreeMap<String, PartialSubmission> = BTreeMap::new();
    let mut receipts: HashMap<String, &Item> = HashMap::new();
    for item in items
        .iter()
        .filter(|item| !is_platform_file(platform, item))
    {
        let claim = match platform {
            Platform::Checkouts | Platform::Plain => claim_by_name(platform, item, options),
            _ if naming::is_team(platform, item) => Ok(read_team_folder(item)),
            _ => naming::read(platform, item, options)
                .map_or_else(|| claim_stray(platform, item), Ok),
        };
        let claim = match claim {
            Ok(claim) => claim,
            Err(why) => {
                skip(item, &why);
                continue;
            }
        };
        if let Some(why) = claim.skip_reason {
            skip(item, why);
            continue;
        }
        if platform == Platform::Blackboard && claim.original_name.is_empty() && !item.is_folder {
            receipts.insert(claim.key.clone(), item);
            continue;
        }
        let part = parts
            .entry(claim.key.clone())
            .or_insert_with(|| PartialSubmission {
                claim: claim.clone(),
                places: Vec::new(),
                pieces: Vec::new(),
            });
        part.places.push(item.name.clone());
        part.pieces.push(Piece {
            name: claim.original_name,
            item: item.clone(),
        });
    }

    // Blackboard and Gradescope identify the students in separate files.
    for (key, receipt) in receipts {
        match parts.get_mut(&key) {
            Some(part) => read_receipt(&mut part.claim, receipt),
            None => skip(receipt, "describes an attempt without a file"),
        }
    }
    if platform == Platform::Gradescope {
        read_metadata(&mut parts, folder, &mut skipped)?;
    }

    skipped.sort_by(|one, other| one.path.cmp(&other.path));
    let submissions = parts.into_values().enumerate();
    let submissions = submissions.map(|(index, part)| finish(platform, index + 1, part));
    Ok((submissions.collect(), skipped))
}

/// Checks whether `item` is a file that the platform adds to every download.
fn is_platform_file(platform: Platform, item: &Item) -> bool {
    matches!(
        (platform, &*item.name),
        (Platform::Gradescope, gradescope::METADATA) | (Platform::Brightspace, "index.html")
    )
}

/// Treats the item's name, without prefix and extension, as a student's id.
fn claim_by_name(platform: Platform, item: &Item, options: &Options) -> Result<Claim, String> {
    let name = if item.is_folder {
        without_suffix(&item.name)
    } else {
        naming::stem(&item.name)
            .ok_or("is neither a folder nor a .rs, .zip, .tar or .tar.gz file")?
    };
    let name = match options.prefix.as_deref() {
        Some(prefix) => naming::without_prefix(name, prefix)
            .ok_or_else(|| format!("does not begin with `{prefix}`"))?,
        None => name,
    };
    let kind = match platform {
        Platform::Checkouts => IdKind::GitLogin,
        _ => IdKind::Folder,
    };
    let mut claim = Claim::individual(&item.name, name, (kind, name));
    if !item.is_folder {
        claim.original_name = unhidden(&item.name);
    }
    Ok(claim)
}

/// Handles an item that the platform did not name. If it can hold a solution, the instructor may
/// have added it for a student, so it becomes a submission whose author the roster has to supply.
fn claim_stray(platform: Platform, item: &Item) -> Result<Claim, String> {
    if !naming::has_sources(item, 3) {
        return Err(format!(
            "does not have the kind of name that {platform} gives to submissions"
        ));
    }
    Ok(Claim {
        label: item.name.clone(),
        key: item.name.clone(),
        original_name: if item.is_folder {
            String::new()
        } else {
            unhidden(&item.name)
        },
        ..Claim::default()
    })
}

/// Removes the dots with which a file's name begins, because the grader skips hidden files.
fn unhidden(name: &str) -> String {
    name.trim_start_matches(['.', '~', '$']).to_owned()
}

/// Reads an ILIAS team folder. Only members who uploaded something appear in it.
fn read_team_folder(item: &Item) -> Claim {
    let listing = naming::list_ilias_folder(item);
    let known = listing
        .iter()
        .filter_map(|item| ilias::read(&item.name, true));
    let known: Vec<Claim> = known.collect();
    let folders = known.iter().flat_map(|claim| {
        let ids = claim.members.iter().flat_map(|member| &member.ids);
        ids.map(|id| (id.clone(), claim.label.clone()))
    });
    let folders = folders.collect();
    let members = known.into_iter().flat_map(|claim| claim.members).collect();
    Claim {
        label: item.name.clone(),
        key: item.name.clone(),
        title: item.name.clone(),
        group: Some(item.name.clone()),
        members,
        folders,
        ..Claim::default()
    }
}

/// Replaces the guessed username with the name and username from a Blackboard receipt.
fn read_receipt(claim: &mut Claim, receipt: &Item) {
    let Ok(text) = receipt.read_up_to(MAX_RECEIPT_BYTES) else {
        return;
    };
    let owner = claim.ends_in_username.as_deref().unwrap_or_default();
    if let Some((name, username)) =
        blackboard::parse_receipt(&String::from_utf8_lossy(&text), owner)
    {
        claim.members = vec![person(&name, (IdKind::Username, &username))];
        claim.title = name;
        claim.ends_in_username = None;
    }
}

/// Fills in the students and times from Gradescope's metadata. A missing or damaged file is
/// reported in `skipped`.
fn read_metadata(
    parts: &mut BTreeMap<String, PartialSubmission>,
    folder: &Item,
    skipped: &mut Vec<LeftAside>,
) -> io::Result<()> {
    use gradescope::{MAX_FILE_MB, METADATA, MetadataError};

    let items = folder.list().unwrap_or_default().items;
    let file = items.iter().find(|item| item.name == METADATA);
    let known = match file.map(|file| file.read_up_to((MAX_FILE_MB << 20) + 1)) {
        Some(Ok(text)) if text.len() as u64 > MAX_FILE_MB << 20 => {
            Err(MetadataError::TooLarge(format!("{MAX_FILE_MB} MB")))
        }
        Some(Ok(text)) => gradescope::read(&String::from_utf8_lossy(&text)),
        Some(Err(error)) => Err(MetadataError::Damaged(error.to_string())),
        None => Err(MetadataError::Damaged("it is missing".to_owned())),
    };
    let known = match known {
        Ok(known) => known,
        Err(MetadataError::TooLarge(limit)) => {
            let text = format!(
                "its {METADATA} has more than {limit}; remove that file, download the \
                 assignment's grades from Gradescope, and pass them with --roster"
            );
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, text));
        }
        Err(MetadataError::Damaged(error)) => {
            skipped.push(LeftAside {
                path: METADATA.to_owned(),
                why: format!("cannot be read, but only this file names the students: {error}"),
            });
            HashMap::new()
        }
    };

    for (folder, claim) in known {
        let part = parts.entry(folder).or_default();
        part.claim = claim;
    }
    Ok(())
}

fn finish(platform: Platform, number: usize, part: PartialSubmission) -> HandIn {
    let PartialSubmission {
        mut claim,
        places,
        mut pieces,
    } = part;
    let mut superseded = Vec::new();
    match platform {
        Platform::Canvas => {
            for piece in &mut pieces {
                piece.name = canvas::original_name(&piece.name);
            }
        }
        Platform::Ilias => {
            if let Some(restored) = restore_ilias_names(&pieces) {
                pieces = restored.pieces;
                claim.late = restored.is_late.then_some(true);
                superseded = restored.superseded;
            }
        }
        _ => {}
    }
    let pieces = separate_versions(pieces);
    if platform == Platform::Gradescope && claim.members.is_empty() {
        // The metadata names no student, so the folder's name is all we have.
        claim.title.clone_from(&claim.label);
    }
    HandIn {
        label: claim.label,
        members: claim.members,
        group: claim.group,
        late: claim.late,
        handed_in_at: claim.handed_in_at,
        extended_until: None,
        replaced: Vec::new(),
        folders: claim.folders,
        superseded,
        places,
        history: None,
        title: claim.title,
        ends_in_username: claim.ends_in_username,
        content: Content { number, pieces },
    }
}

/// The files of an ILIAS submission, under their original names.
struct IliasFiles {
    pieces: Vec<Piece>,
    /// The names of earlier uploads of the same files.
    superseded: Vec<String>,
    /// Whether any file is marked as late.
    is_late: bool,
}

/// Restores the file names that ILIAS changed, keeping only the newest upload of each file. Returns
/// `None` if no name was changed.
fn restore_ilias_names(pieces: &[Piece]) -> Option<IliasFiles> {
    let mut is_late = false;
    let mut is_changed = false;
    let mut superseded = Vec::new();
    let mut newest: BTreeMap<String, (u32, Item)> = BTreeMap::new();
    let mut folders = pieces.to_vec();

    while let Some(folder) = folders.pop() {
        for item in naming::list_ilias_folder(&folder.item) {
            let without_mark = ilias::without_late(&item.name);
            is_late |= without_mark.is_some();
            // ILIAS also renames files in team members' folders, but in no other subfolder.
            if item.is_folder && naming::is_ilias_member(&item) {
                is_changed |= item.name.starts_with('.');
                let name = join(&folder.name, &unhidden(&item.name));
                folders.push(Piece { name, item });
                continue;
            }

            let name = without_mark.unwrap_or(&item.name);
            let (name, upload) = if item.is_folder {
                (name.to_owned(), 0)
            } else {
                ilias::upload(name)
            };
            is_changed |= name != item.name;
            let place = join(&folder.name, &name);
            let known = newest.get(&place).map(|(known, _)| *known);
            let older = match known {
                Some(known) if known >= upload => Some(item),
                _ => newest.insert(place, (upload, item)).map(|(_, older)| older),
            };
            if let Some(older) = older {
                superseded.push(older.name);
            }
        }
    }

    let pieces = newest
        .into_iter()
        .map(|(name, (_, item))| Piece { name, item });
    is_changed.then(|| IliasFiles {
        pieces: pieces.collect(),
        superseded,
        is_late,
    })
}

/// If several files have the same name, makes a complete version of the submission for each, in the
/// folders `1`, `2` and so on. The grader asks which one counts if their sources differ.
fn separate_versions(pieces: Vec<Piece>) -> Vec<Piece> {
    let mut by_name: BTreeMap<&str, Vec<&Item>> = BTreeMap::new();
    for piece in pieces.iter().filter(|piece| !piece.name.is_empty()) {
        by_name.entry(&piece.name).or_default().push(&piece.item);
    }
    let versions = by_name.values().map(Vec::len).max().unwrap_or_default();
    if versions < 2 {
        return pieces;
    }

    let folders = pieces.iter().filter(|piece| piece.name.is_empty());
    let mut separated: Vec<Piece> = folders.cloned().collect();
    for version in 0..versions {
        separated.extend(by_name.iter().map(|(name, items)| Piece {
            name: format!("{}/{name}", version + 1),
            item: items[version.min(items.len() - 1)].clone(),
        }));
    }
    separated
}
