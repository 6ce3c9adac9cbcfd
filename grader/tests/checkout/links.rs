//! Every link in the manual leads to a file of this checkout, and to a heading that the file has.

use std::path::{Path, PathBuf};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use crate::{read, root};

fn pages() -> Vec<PathBuf> {
    let folders =
        ["", "crates", "docs", "docs/reference", "spec"].map(|folder| root().join(folder));
    let entries = folders.iter().flat_map(|it| it.read_dir().unwrap());
    let files = entries.map(|entry| entry.unwrap().path());
    files
        .filter(|path| path.extension().is_some_and(|end| end == "md"))
        .collect()
}

/// Returns the anchors that GitHub gives the headings of a page.
fn anchors(markdown: &str) -> Vec<String> {
    let mut anchors = Vec::new();
    let mut heading = String::new();
    for event in Parser::new(markdown) {
        match event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading += &text,
            Event::End(TagEnd::Heading(_)) => {
                heading.retain(|it| it.is_alphanumeric() || " -_".contains(it));
                anchors.push(heading.to_lowercase().replace(' ', "-"));
            }
            _ => {}
        }
    }
    anchors
}

fn leads_somewhere(page: &Path, link: &str) -> bool {
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = match file {
        "" => page.to_owned(),
        _ => page.parent().unwrap().join(file),
    };
    target.exists() && (anchor.is_empty() || anchors(&read(&target)).iter().any(|it| it == anchor))
}

#[test]
fn the_manual_has_no_dead_links() {
    let entrances = ["docs/book/start.md", "docs/lectures/README.md"].map(|it| root().join(it));
    let mut dead = Vec::new();
    for page in pages().into_iter().chain(entrances) {
        for event in Parser::new_ext(&read(&page), Options::ENABLE_TABLES) {
            if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event
                && !dest_url.contains("://")
                && !leads_somewhere(&page, &dest_url)
            {
                dead.push(format!("{}: {dest_url}", page.display()));
            }
        }
    }
    assert!(dead.is_empty(), "these links lead nowhere: {dead:#?}");
}

#[test]
fn the_index_lists_every_page_of_the_manual() {
    let docs = root().join("docs");
    let index = read(&docs.join("README.md"));
    for page in pages() {
        if let Ok(inner) = page.strip_prefix(&docs)
            && inner != Path::new("README.md")
        {
            let link = format!("]({})", inner.to_string_lossy().replace('\\', "/"));
            assert!(index.contains(&link), "docs/README.md lacks {link}");
        }
    }
}

#[test]
fn a_missing_file_or_heading_makes_a_link_dead() {
    let page = root().join("README.md");
    assert!(leads_somewhere(&page, "#start-learning"));
    assert!(!leads_somewhere(&page, "#no-such-heading"));
    assert!(!leads_somewhere(&page, "docs/no-such-page.md"));
}
