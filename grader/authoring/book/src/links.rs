//! Finds the dead links in a built book.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use super::BookError;

/// A link to a file or an anchor that does not exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeadLink {
    /// The path of the page that has the link, relative to the book.
    pub page: PathBuf,
    /// The link's target.
    pub link: String,
}

impl fmt::Display for DeadLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} links to {}, which does not exist",
            self.page.display(),
            self.link
        )
    }
}

/// Returns the dead links in all pages below the folder `html`. External links are not checked.
pub fn dead_links(html: &Path) -> Result<Vec<DeadLink>, BookError> {
    // Pages are looked up by path, so their paths must not contain `.` or `..`.
    let html = &html.canonicalize().map_err(super::file_error(html))?;
    let mut pages = BTreeMap::new();
    for entry in walkdir::WalkDir::new(html) {
        let entry = entry.map_err(|error| super::file_error(html)(error.into()))?;
        if entry.path().extension().is_some_and(|end| end == "html") {
            // `print.html` holds the whole book, and exceeds the size limit for users' files.
            let path = entry.path();
            let text = std::fs::read_to_string(path).map_err(super::file_error(path))?;
            // The 404 page's `base` is the book's path on its server, which is not a file.
            pages.insert(path.to_owned(), text.replace("<base href=", "<base "));
        }
    }

    let anchors: BTreeMap<&Path, BTreeSet<&str>> = pages
        .iter()
        .map(|(path, text)| (path.as_path(), attribute_values(text, "id").collect()))
        .collect();

    let mut dead = Vec::new();
    for (path, text) in &pages {
        let folder = path.parent().unwrap_or(html);
        for link in attribute_values(text, "href").chain(attribute_values(text, "src")) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            if link.contains(':') || link.starts_with("//") {
                continue;
            }
            let target = match file {
                "" => path.clone(),
                file => path_clean::clean(folder.join(file)),
            };
            let anchor = anchor.replace("&amp;", "&");
            let exists = match anchors.get(target.as_path()) {
                Some(anchors) => anchor.is_empty() || anchors.contains(anchor.as_str()),
                None => target.exists(),
            };
            if !exists {
                let page = path.trim_prefix(html).to_owned();
                dead.push(DeadLink {
                    page,
                    link: link.to_owned(),
                });
            }
        }
    }
    Ok(dead)
}

/// Returns every value of `attribute`, assuming that it is quoted the way mdBook does it.
fn attribute_values<'a>(html: &'a str, attribute: &str) -> impl Iterator<Item = &'a str> {
    let start = format!(" {attribute}=\"");
    let parts: Vec<&str> = html.split(start.as_str()).skip(1).collect();
    parts
        .into_iter()
        .filter_map(|rest| Some(rest.split_once('"')?.0))
}
