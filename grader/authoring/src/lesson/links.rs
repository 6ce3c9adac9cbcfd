//! The files and headings that a lesson names.

use std::path::Path;

use super::{FILE, Surroundings};
use crate::handout::paths::{WITHHELD, is_path};
use crate::handout::{Handout, HandoutBreach, Link, anchors};

pub(super) fn check(lesson: &Handout, around: &Surroundings<'_>) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    for passage in &lesson.passages {
        for span in passage.code.iter().filter(|span| is_path(&span.text)) {
            let fault = file_fault(&span.text, &[around.folder, around.root], around);
            breaches.extend(fault.map(|fault| {
                let message = format!("the lesson names `{}`, which {fault}", span.text);
                let remedy = "name a file that students get, or a new one without its folder";
                HandoutBreach::at(span.line, message, remedy)
            }));
        }
    }
    breaches.extend(dead_links(lesson, around).map(|(link, fault)| {
        let message = format!("the lesson links to `{}`, which {fault}", link.target);
        let remedy = "write a link like `README.md#15-calls` or `../raft-core/LESSON.md`";
        HandoutBreach::at(link.line, message, remedy)
    }));
    breaches
}

/// The links that lead nowhere, each with the reason.
pub(super) fn dead_links<'a>(
    page: &'a Handout,
    around: &'a Surroundings<'_>,
) -> impl Iterator<Item = (&'a Link, &'static str)> {
    let links = page.passages.iter().flat_map(|passage| &passage.links);
    let local = links.filter(|link| !link.target.contains(':'));
    local.filter_map(|link| Some((link, link_fault(&link.target, page, around)?)))
}

fn file_fault(path: &str, folders: &[&Path], around: &Surroundings<'_>) -> Option<&'static str> {
    if path.split('/').any(|part| WITHHELD.contains(&part)) {
        return Some("students do not get");
    }
    let inner = path.strip_prefix(&format!("crates/{}/", around.exercise));
    let inner = inner.unwrap_or(path);
    if let Some(starter) = &around.starter
        && inner.starts_with("src/")
    {
        return (!starter.contains(inner)).then_some("the starter does not have");
    }
    let exists = Path::new(path).is_relative() && folders.iter().any(|it| it.join(path).exists());
    (!exists).then_some("does not exist")
}

fn link_fault(target: &str, lesson: &Handout, around: &Surroundings<'_>) -> Option<&'static str> {
    let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
    let lacks_anchor = |page: &Handout| {
        let is_there = anchor.is_empty() || anchors(page).any(|(_, known)| known == anchor);
        (!is_there).then_some("is not a heading on that page")
    };
    if file.is_empty() {
        return lacks_anchor(lesson);
    }
    if let Some(fault) = file_fault(file, &[around.folder], around) {
        // Lessons can be written in any order.
        let is_lesson = (around.exercises.iter()).any(|name| file == format!("../{name}/{FILE}"));
        return (!is_lesson).then_some(fault);
    }
    let path = around.folder.join(file);
    path.extension().filter(|end| *end == "md")?;
    lacks_anchor(&Handout::read(&path).ok()?)
}
