//! Merges the course's changes into a `Cargo.toml` that the student may have edited.
//!
//! As in git, there are three versions: the *base* that was exported, the student's *own*, and the
//! course's *new* one. We edit the student's version, so its comments and layout stay.
//!
//! An instructor's update reaches a class through `git pull`, and students add their lines at the
//! start or the end of a list or table. To avoid conflicts there, our additions go in between.

use std::path::Path;

use formats::exported::checksum;
use formats::text::decode;
use source::Files;
use toml_edit::{Array, DocumentMut, Item, TableLike, Value};

use super::destination::read_bytes;
use super::earlier::Earlier;
use super::projects::{self, MANIFEST};

/// The workspace's manifest after an update.
#[derive(Debug, Default)]
pub(super) struct Merged {
    /// The new text, or `None` if the file can stay as it is.
    pub(super) text: Option<String>,
    /// Whether something that the student has written had to be replaced.
    pub(super) loses_edits: bool,
    /// The folders of the projects that left the workspace, because a new package has their name.
    pub(super) excluded_projects: Vec<String>,
}

/// Merges the manifest among the course's `files` into that of the `workspace`.
pub(super) fn manifest(workspace: &Path, earlier: &Earlier, files: &Files) -> Merged {
    // A missing manifest is replaced below. The plan has already reported any other read error.
    let bytes = read_bytes(&workspace.join(MANIFEST)).unwrap_or_default();
    let own_text = decode(&bytes).unwrap_or_default();
    let base_text = if earlier.record.files.get(MANIFEST) == Some(&checksum(&bytes)) {
        Some(&own_text)
    } else {
        earlier.record.manifest.as_ref()
    };
    let new = parse(&files[MANIFEST]).expect("an export writes a list of members");

    let mut merged = Merged::default();
    let mut document = match (parse(&own_text), base_text.and_then(|text| parse(text))) {
        (Some(mut own), Some(base)) => {
            merged.merge_table(&[], own.as_item_mut(), Some(base.as_item()), new.as_item());
            own
        }
        _ => {
            merged.loses_edits = !bytes.is_empty() && own_text != files[MANIFEST];
            projects::add_all(workspace, new)
        }
    };
    merged.excluded_projects = projects::remove_unusable(workspace, &mut document, earlier, files);

    let text = projects::with_test_profiles(workspace, &document, files);
    if text.trim_end() != own_text.trim_end() {
        merged.text = Some(with_line_endings_of(&bytes, text));
    }
    merged
}

/// Merges the course's changes to the package's manifest at `path` into the student's edited
/// version. Returns `None` if that is not possible without losing an edit.
pub(super) fn package_manifest(
    workspace: &Path,
    earlier: &Earlier,
    path: &str,
    new: &str,
) -> Option<String> {
    let package = path.strip_prefix("crates/")?.strip_suffix("/Cargo.toml")?;
    let base = earlier.given.packages.get(package)?.files.get(MANIFEST)?;
    let base: DocumentMut = base.parse().ok()?;
    let new: DocumentMut = new.parse().ok()?;
    let bytes = read_bytes(&workspace.join(path)).ok()?;
    let mut own: DocumentMut = decode(&bytes).ok()?.parse().ok()?;

    let mut merged = Merged::default();
    merged.merge_table(&[], own.as_item_mut(), Some(base.as_item()), new.as_item());
    (!merged.loses_edits).then(|| with_line_endings_of(&bytes, own.to_string()))
}

fn with_line_endings_of(original: &[u8], text: String) -> String {
    if original.contains(&b'\r') {
        text.replace('\n', "\r\n")
    } else {
        text
    }
}

/// Returns `None` unless the text is TOML with a list of members.
fn parse(text: &str) -> Option<DocumentMut> {
    let document: DocumentMut = text.parse().ok()?;
    let has_members = document.get("workspace")?.get("members")?.is_array();
    has_members.then_some(document)
}

impl Merged {
    /// Applies the changes between `base` and `new` to the student's table `own`. `path` lists the
    /// keys that lead to the table, such as `["workspace", "package"]`.
    fn merge_table(&mut self, path: &[&str], own: &mut Item, base: Option<&Item>, new: &Item) {
        let is_dependencies = path == ["workspace", "dependencies"];
        for (key, new_item) in entries(new) {
            let base_item = base.and_then(|base| base.get(key));
            match own.as_table_like_mut().and_then(|own| own.get_mut(key)) {
                Some(item) => self.merge_item(&[path, &[key]].concat(), item, base_item, new_item),
                None if base_item.is_none() || is_dependencies => insert_key(own, key, new_item),
                // The student has deleted this setting.
                None => {}
            }
        }

        if let Some(own) = own.as_table_like_mut() {
            for (key, base_item) in base.into_iter().flat_map(entries) {
                // A project may inherit a dependency that the course no longer needs.
                let may_be_used = is_dependencies && !is_tool(base_item);
                if new.get(key).is_none()
                    && !may_be_used
                    && own.get(key).is_some_and(|item| is_same(item, base_item))
                {
                    own.remove(key);
                }
            }
        }
    }

    fn merge_item(&mut self, path: &[&str], own: &mut Item, base: Option<&Item>, new: &Item) {
        if own.is_table_like() && new.is_table_like() {
            return self.merge_table(path, own, base, new);
        }
        if let (Some(own), Some(new)) = (own.as_array_mut(), new.as_array()) {
            let is_required = path == ["workspace", "members"];
            return merge_list(own, base.and_then(Item::as_array), new, is_required);
        }
        if is_same(own, new) || base.is_some_and(|base| is_same(base, new)) {
            return;
        }

        let is_edited = !base.is_some_and(|base| is_same(base, own));
        if is_edited && new.is_str() && own.get("version").is_some() {
            // The student has turned `name = "1.0"` into a table, for example to add features.
            return self.merge_item(path, &mut own["version"], base, new);
        }
        // The exercises need the course's dependencies, but work with any profiles and lints.
        let is_preference = matches!(path, ["profile", ..] | ["workspace", "lints", ..]);
        if !(is_edited && is_preference) {
            self.loses_edits |= is_edited;
            *own = new.clone();
        }
    }
}

/// Applies the changes between `base` and `new` to the student's list `own`. If `is_required` is
/// set, it also restores entries that the student has deleted.
fn merge_list(own: &mut Array, base: Option<&Array>, new: &Array, is_required: bool) {
    let is_in_base = |entry: &str| base.is_some_and(|base| position(base, entry).is_some());
    let is_withdrawn = |entry: &str| is_in_base(entry) && position(new, entry).is_none();
    own.retain(|entry| !entry.as_str().is_some_and(is_withdrawn));

    let mut next = 0;
    for entry in new.iter().filter_map(Value::as_str) {
        if !projects::covers(own, entry) && (is_required || !is_in_base(entry)) {
            insert_entry(own, inner_index(next, own.len()), entry);
        }
        if let Some(index) = position(own, entry) {
            next = next.max(index + 1);
        }
    }
}

/// Moves an insertion point away from both ends of a list, as far as its length allows.
fn inner_index(index: usize, len: usize) -> usize {
    index.min(len.saturating_sub(1)).max(1).min(len)
}

/// Inserts `entry` in the style of the list, which is on one line or has a line for each entry.
fn insert_entry(list: &mut Array, index: usize, entry: &str) {
    let is_one_line = !list.to_string().contains('\n');
    let mut prefix = if is_one_line { " " } else { "\n    " }.to_owned();
    // The parser attaches a comment at the end of a line to the entry on the next line.
    if let Some(following) = list.get_mut(index).map(Value::decor_mut)
        && let Some((comment, rest)) = following
            .prefix()
            .and_then(|space| space.as_str()?.split_once('\n'))
    {
        prefix.insert_str(0, comment);
        following.set_prefix(format!("\n{rest}"));
    }
    list.insert_formatted(index, Value::from(entry).decorated(prefix, ""));
}

fn insert_key(table: &mut Item, key: &str, item: &Item) {
    let mut order: Vec<String> = entries(table).map(|(key, _)| key.to_owned()).collect();
    order.insert(inner_index(order.len(), order.len()), key.to_owned());
    if let Some(table) = table.as_table_like_mut() {
        table.insert(key, item.clone());
    }
    if let Some(table) = table.as_table_mut() {
        let rank = |key: &str| order.iter().position(|other| other == key);
        table.sort_values_by(|left, _, right, _| rank(left).cmp(&rank(right)));
    }
}

/// Whether a `dependency` is in `tools/`, from where an update removes the packages that it drops.
fn is_tool(dependency: &Item) -> bool {
    let path = dependency.get("path").and_then(Item::as_str);
    path.is_some_and(|path| path.starts_with("tools/"))
}

fn entries(table: &Item) -> impl Iterator<Item = (&str, &Item)> {
    table.as_table_like().into_iter().flat_map(TableLike::iter)
}

fn position(list: &Array, entry: &str) -> Option<usize> {
    list.iter().position(|other| other.as_str() == Some(entry))
}

/// Compares two settings, ignoring their layout.
fn is_same(left: &Item, right: &Item) -> bool {
    if left.is_table_like() && right.is_table_like() {
        return entries(left).count() == entries(right).count()
            && entries(left)
                .all(|(key, item)| right.get(key).is_some_and(|other| is_same(item, other)));
    }
    if let (Some(left), Some(right)) = (left.as_array(), right.as_array()) {
        return left
            .iter()
            .map(Value::as_str)
            .eq(right.iter().map(Value::as_str));
    }
    left.type_name() == right.type_name()
        && left.as_str() == right.as_str()
        && left.as_integer() == right.as_integer()
        && left.as_bool() == right.as_bool()
}
