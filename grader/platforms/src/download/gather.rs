//! Putting together what belongs to one hand-in.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::io;

use super::claim::{Claim, person};
use super::item::Item;
use super::lay_out::{Content, Piece};
use super::{HandIn, LeftAside, Options, Platform, blackboard, canvas, form, gradescope, ilias};
use crate::person::IdKind;

/// A text beside an attempt is a few lines long.
const LONGEST_NOTE: u64 = 64 << 10;

/// One hand-in while its parts are collected.
struct Part {
    claim: Claim,
    places: Vec<String>,
    pieces: Vec<Piece>,
}

/// Sorts everything in `folder` to the hand-ins that it belongs to. Fails if Gradescope's metadata is above a limit.
pub(super) fn gather(
    platform: Platform,
    folder: &Item,
    items: &[Item],
    options: &Options,
) -> io::Result<(Vec<HandIn>, Vec<LeftAside>)> {
    let mut aside = Vec::new();
    let mut leave = |item: &Item, why: &str| {
        aside.push(LeftAside {
            path: item.name.clone(),
            why: why.to_owned(),
        });
    };
    let mut parts: BTreeMap<String, Part> = BTreeMap::new();
    let mut notes: HashMap<String, &Item> = HashMap::new();
    for item in items
        .iter()
        .filter(|item| !is_platforms_own(platform, item))
    {
        let claim = match platform {
            Platform::Checkouts | Platform::Plain => by_name(platform, item, options),
            _ if form::is_team(platform, item) => Ok(team(item)),
            _ => form::read(platform, item, &options.time_zone).ok_or_else(|| {
                format!("does not have the kind of name that {platform} gives to submissions")
            }),
        };
        let claim = match claim {
            Ok(claim) => claim,
            Err(why) => {
                leave(item, &why);
                continue;
            }
        };
        if let Some(why) = claim.no_source {
            leave(item, why);
            continue;
        }
        if platform == Platform::Blackboard && claim.own_name.is_empty() && !item.is_folder {
            notes.insert(claim.key.clone(), item);
            continue;
        }
        let part = parts.entry(claim.key.clone()).or_insert_with(|| Part {
            claim: claim.clone(),
            places: Vec::new(),
            pieces: Vec::new(),
        });
        part.places.push(item.name.clone());
        part.pieces.push(Piece {
            name: claim.own_name,
            item: item.clone(),
        });
    }
    for (key, note) in notes {
        match parts.get_mut(&key) {
            Some(part) => read_note(&mut part.claim, note),
            None => leave(note, "describes an attempt without a file"),
        }
    }
    if platform == Platform::Gradescope {
        read_metadata(&mut parts, folder, &mut aside)?;
    }
    aside.sort_by(|one, other| one.path.cmp(&other.path));
    let hand_ins = parts.into_values().enumerate();
    let hand_ins = hand_ins.map(|(index, part)| finish(platform, index + 1, part));
    Ok((hand_ins.collect(), aside))
}

/// Whether a file lies in each download of a platform and is nobody's.
fn is_platforms_own(platform: Platform, item: &Item) -> bool {
    matches!(
        (platform, &*item.name),
        (Platform::Gradescope, gradescope::METADATA) | (Platform::Brightspace, "index.html")
    )
}

/// What the name of a folder or file says that stands for a student by itself.
fn by_name(platform: Platform, item: &Item, options: &Options) -> Result<Claim, String> {
    let name = if item.is_folder {
        &item.name
    } else {
        form::stem(&item.name).ok_or("is neither a folder nor a .rs, .zip, .tar or .tar.gz file")?
    };
    let name = match options.prefix.as_deref() {
        Some(prefix) => form::without_prefix(name, prefix)
            .ok_or_else(|| format!("does not begin with `{prefix}`"))?,
        None => name,
    };
    let kind = match platform {
        Platform::Checkouts => IdKind::GitLogin,
        _ => IdKind::Folder,
    };
    let mut claim = Claim::of(&item.name, name, (kind, name));
    if !item.is_folder {
        claim.own_name.clone_from(&item.name);
    }
    Ok(claim)
}

/// A team of ILIAS: those who uploaded something are known by their folders.
fn team(item: &Item) -> Claim {
    let inside = item.inside().unwrap_or_default().items;
    let known = inside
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

/// Takes the name, and where the username begins, from the text that Blackboard puts beside an attempt.
fn read_note(claim: &mut Claim, note: &Item) {
    let Ok(text) = note.begin(LONGEST_NOTE) else {
        return;
    };
    let owner = claim.ends_in_username.as_deref().unwrap_or_default();
    if let Some((name, username)) = blackboard::who(&String::from_utf8_lossy(&text), owner) {
        claim.members = vec![person(&name, (IdKind::Username, &username))];
        claim.title = name;
        claim.ends_in_username = None;
    }
}

fn read_metadata(
    parts: &mut BTreeMap<String, Part>,
    folder: &Item,
    aside: &mut Vec<LeftAside>,
) -> io::Result<()> {
    use gradescope::{Fault, LARGEST_MB, METADATA};

    let items = folder.inside().unwrap_or_default().items;
    let file = items.iter().find(|item| item.name == METADATA);
    let known = match file.map(|file| file.begin((LARGEST_MB << 20) + 1)) {
        Some(Ok(text)) if text.len() as u64 > LARGEST_MB << 20 => {
            Err(Fault::Above(format!("{LARGEST_MB} MB")))
        }
        Some(Ok(text)) => gradescope::read(&String::from_utf8_lossy(&text)),
        Some(Err(error)) => Err(Fault::Damaged(error.to_string())),
        None => Err(Fault::Damaged("it is missing".to_owned())),
    };
    let mut known = match known {
        Ok(known) => known,
        Err(Fault::Above(limit)) => {
            let text = format!(
                "its {METADATA} has more than {limit}; remove that file, download the assignment's grades from \
                 Gradescope, and pass them with --roster"
            );
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, text));
        }
        Err(Fault::Damaged(fault)) => {
            aside.push(LeftAside {
                path: METADATA.to_owned(),
                why: format!("cannot be read, but only this file names the students: {fault}"),
            });
            HashMap::new()
        }
    };
    for (folder, part) in parts {
        if let Some(claim) = known.remove(folder) {
            part.claim = claim;
        }
    }
    Ok(())
}

fn finish(platform: Platform, number: usize, part: Part) -> HandIn {
    let Part {
        mut claim,
        places,
        mut pieces,
    } = part;
    let mut superseded = Vec::new();
    match platform {
        Platform::Canvas => without_numbers(&mut pieces),
        Platform::Ilias => {
            if let Some(own) = own_names(&pieces) {
                pieces = own.pieces;
                claim.late = own.is_late.then_some(true);
                superseded = own.superseded;
            }
        }
        _ => {}
    }
    apart(&mut pieces);
    if platform == Platform::Gradescope && claim.members.is_empty() {
        // Somebody handed it in, and the folder is all that is known of them.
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
        title: claim.title,
        ends_in_username: claim.ends_in_username,
        content: Content { number, pieces },
    }
}

/// Gives files of Canvas the names back that they had before they were handed in again: modules are
/// found by these. Where two files would get one name, both keep theirs.
fn without_numbers(pieces: &mut [Piece]) {
    let wanted: Vec<String> = pieces
        .iter()
        .map(|piece| canvas::without_number(&piece.name).unwrap_or_else(|| piece.name.clone()))
        .collect();
    for (piece, name) in pieces.iter_mut().zip(&wanted) {
        if wanted.iter().filter(|other| *other == name).count() == 1 {
            piece.name.clone_from(name);
        }
    }
}

/// The files in folders of ILIAS, under the names that the students gave them.
struct OwnNames {
    pieces: Vec<Piece>,
    /// Earlier uploads of them.
    superseded: Vec<String>,
    /// Whether one is marked as late.
    is_late: bool,
}

/// Undoes what ILIAS does to the names of files, and leaves out those that were uploaded again; nothing if all
/// are as they were.
fn own_names(pieces: &[Piece]) -> Option<OwnNames> {
    let (mut is_late, mut is_changed) = (false, false);
    let mut superseded = Vec::new();
    let mut newest: BTreeMap<String, (u32, Item)> = BTreeMap::new();
    let mut folders: Vec<(String, Item)> = pieces
        .iter()
        .map(|piece| (piece.name.clone(), piece.item.clone()))
        .collect();
    while let Some((around, folder)) = folders.pop() {
        for item in folder.inside().unwrap_or_default().items {
            let place = |name: &str| match &*around {
                "" => name.to_owned(),
                _ => format!("{around}/{name}"),
            };
            let without_mark = ilias::without_late(&item.name);
            is_late |= without_mark.is_some();
            // Only the folders of a team's members have renamed files in them.
            if form::read(Platform::Ilias, &item, &jiff::tz::TimeZone::UTC).is_some() {
                folders.push((place(&item.name), item));
                continue;
            }
            let name = without_mark.unwrap_or(&item.name);
            let (name, upload) = match item.is_folder {
                true => (name.to_owned(), 0),
                false => ilias::upload(name),
            };
            is_changed |= name != item.name;
            let place = place(&name);
            let known = newest.get(&place).map(|(known, _)| *known);
            let older = match known {
                Some(known) if known >= upload => Some(item),
                _ => newest.insert(place, (upload, item)).map(|(_, older)| older),
            };
            superseded.extend(older.map(|older| older.name));
        }
    }
    let pieces = newest
        .into_iter()
        .map(|(name, (_, item))| Piece { name, item });
    is_changed.then(|| OwnNames {
        pieces: pieces.collect(),
        superseded,
        is_late,
    })
}

/// Puts files of equal names into folders of their own, so that none hides another.
fn apart(pieces: &mut [Piece]) {
    let mut taken = HashSet::new();
    for (index, piece) in pieces.iter_mut().enumerate() {
        if !piece.name.is_empty() && !taken.insert(piece.name.clone()) {
            piece.name = format!("{}/{}", index + 1, piece.name);
        }
    }
}
