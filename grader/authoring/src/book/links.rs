//! Links inside a built book that lead nowhere.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use super::BookError;
use crate::markdown::plain;

/// A link of a page whose file or place does not exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeadLink {
    /// The page, by its path inside the book.
    pub page: PathBuf,
    /// What it links to.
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

/// The dead links of all pages below the folder `html`. Addresses of other sites are not tried.
///
/// # Errors
///
/// The folder or a page cannot be read.
pub fn dead_links(html: &Path) -> Result<Vec<DeadLink>, BookError> {
    // Pages are looked up by their path, which therefore has no `.` or `..`.
    let html = &html.canonicalize().map_err(super::failed(html))?;
    let mut pages = BTreeMap::new();
    for entry in walkdir::WalkDir::new(html).into_iter().flatten() {
        if entry.path().extension().is_some_and(|end| end == "html") {
            // The `base` of the 404 page is the book's address on its server, and no file.
            let text = super::read(entry.path())?.replace("<base href=", "<base ");
            pages.insert(entry.path().to_owned(), text);
        }
    }
    let places: BTreeMap<&Path, BTreeSet<&str>> = pages
        .iter()
        .map(|(path, text)| (path.as_path(), values(text, "id").collect()))
        .collect();
    let mut dead = Vec::new();
    for (path, text) in &pages {
        let folder = path.parent().unwrap_or(html);
        for link in values(text, "href").chain(values(text, "src")) {
            let (file, place) = link.split_once('#').unwrap_or((link, ""));
            if link.contains(':') || link.starts_with("//") {
                continue;
            }
            let target = match file {
                "" => path.clone(),
                file => plain(&folder.join(file)),
            };
            let place = place.replace("&amp;", "&");
            let is_there = match places.get(target.as_path()) {
                Some(places) => place.is_empty() || places.contains(place.as_str()),
                None => target.exists(),
            };
            if !is_there {
                let page = path.strip_prefix(html).unwrap_or(path).to_owned();
                dead.push(DeadLink {
                    page,
                    link: link.to_owned(),
                });
            }
        }
    }
    Ok(dead)
}

/// The values of an attribute, as mdBook writes it.
fn values<'a>(html: &'a str, attribute: &str) -> impl Iterator<Item = &'a str> {
    let start = format!(" {attribute}=\"");
    let parts: Vec<&str> = html.split(start.as_str()).skip(1).collect();
    parts
        .into_iter()
        .filter_map(|rest| Some(rest.split_once('"')?.0))
}
