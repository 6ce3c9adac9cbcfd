//! The files that a handout names.

use std::path::{Component, Path};

use starter::handout::{Handout, HandoutBreach};

/// Inline code counts as a path if it contains a `/` and has one of these endings.
const ENDINGS: [&str; 4] = [".rs", ".md", ".json", ".toml"];

/// The folders that students do not get.
pub(crate) const WITHHELD: [&str; 4] = ["hidden", "honest", "mutants", "spec"];

/// Checks that each file that the handout names exists, and that students get it.
pub(super) fn check(handout: &Handout, folder: &Path, root: &Path) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    for passage in &handout.passages {
        let spans = passage.code.iter().filter(|span| is_path(&span.text));
        let spans = spans.map(|span| (span.text.as_str(), span.line));
        let links = passage
            .links
            .iter()
            .filter_map(|link| Some((local_path(&link.target)?, link.line)));
        for (path, line) in spans.chain(links) {
            breaches.extend(check_path(path, line, folder, root));
        }
    }
    breaches
}

pub(crate) fn is_path(text: &str) -> bool {
    !text.contains(char::is_whitespace)
        && !text.contains("://")
        && text.contains('/')
        && ENDINGS.iter().any(|ending| text.ends_with(ending))
}

/// Returns the path of a link to a local file.
fn local_path(target: &str) -> Option<&str> {
    let path = target.split('#').next()?;
    let elsewhere = path.is_empty() || path.contains("://") || path.starts_with("mailto:");
    (!elsewhere).then_some(path)
}

fn check_path(path: &str, line: usize, folder: &Path, root: &Path) -> Option<HandoutBreach> {
    let named = Path::new(path);
    let mut parts = named.components().filter_map(|part| match part {
        Component::Normal(name) => name.to_str(),
        _ => None,
    });
    if parts.any(|part| WITHHELD.contains(&part)) {
        return Some(HandoutBreach::at(
            line,
            format!("the handout names `{path}`, which students do not get"),
            "reword the passage without naming that file",
        ));
    }
    // An absolute path would be found on one machine and not on the next.
    let exists = named.is_relative() && (folder.join(named).exists() || root.join(named).exists());
    (!exists).then(|| {
        HandoutBreach::at(
            line,
            format!("the handout names `{path}`, which does not exist"),
            "name a file by its path inside the exercise's folder, or inside the checkout",
        )
    })
}
