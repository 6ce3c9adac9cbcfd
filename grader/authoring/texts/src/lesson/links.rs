//! Checks that the files and headings that a lesson refers to exist, and that students get them.

use std::path::Path;

use starter::markdown::images;

use super::{Context, FILE};
use crate::handout::paths::{WITHHELD, is_path};
use crate::handout::{Handout, HandoutBreach, Link, anchors};

pub(super) fn check(lesson: &Handout, context: &Context<'_>) -> Vec<HandoutBreach> {
    let mut breaches = Vec::new();
    for passage in &lesson.passages {
        for span in passage.code.iter().filter(|span| is_path(&span.text)) {
            let problem = file_problem(&span.text, &[context.folder, context.root], context);
            if let Some(problem) = problem {
                let message = format!("the lesson names `{}`, which {problem}", span.text);
                let remedy = "name a file that students get, or a new one without its folder";
                breaches.push(HandoutBreach::at(span.line, message, remedy));
            }
        }
    }

    let remedy = "write a link like `README.md#15-calls` or `../raft-core/LESSON.md`";
    breaches.extend(dead_links(lesson, context, "lesson", remedy));
    breaches.extend(undescribed_images(lesson));
    breaches
}

/// Reports the links and images that lead nowhere. The messages call the page a `kind`, such as
/// "lesson".
pub(super) fn dead_links(
    page: &Handout,
    context: &Context<'_>,
    kind: &str,
    remedy: &str,
) -> Vec<HandoutBreach> {
    let images = images(&page.text);
    let links = page.passages.iter().flat_map(|passage| &passage.links);
    let local = links.filter(|link| !link.target.contains(':'));
    let dead = local.filter_map(|Link { target, line }| {
        let problem = link_problem(target, page, context)?;
        let (verb, remedy) = if images.iter().any(|image| image.target == *target) {
            (
                "shows",
                "name a file in docs/book/drawings, by its path from this page",
            )
        } else {
            ("links to", remedy)
        };
        let message = format!("the {kind} {verb} `{target}`, which {problem}");
        Some(HandoutBreach::at(*line, message, remedy))
    });
    dead.collect()
}

pub(super) fn undescribed_images(page: &Handout) -> impl Iterator<Item = HandoutBreach> {
    let images = images(&page.text)
        .into_iter()
        .filter(|image| !image.is_described);
    images.map(|image| {
        let message = format!("the image `{}` has no description", image.target);
        let remedy = "describe it between `![` and `]`, for people who cannot see it";
        HandoutBreach::at(image.line, message, remedy)
    })
}

/// Says why students cannot open `path` from any of the `folders`, in words that follow "which".
fn file_problem(path: &str, folders: &[&Path], context: &Context<'_>) -> Option<&'static str> {
    if path.split('/').any(|part| WITHHELD.contains(&part)) {
        return Some("students do not get");
    }

    let inner = path.strip_prefix(&format!("crates/{}/", context.exercise));
    let inner = inner.unwrap_or(path);
    if let Some(starter) = &context.starter
        && inner.starts_with("src/")
    {
        return (!starter.contains(inner)).then_some("the starter does not have");
    }

    let exists =
        Path::new(path).is_relative() && folders.iter().any(|folder| folder.join(path).exists());
    (!exists).then_some("does not exist")
}

/// Says why a link is dead, in words that follow "which".
fn link_problem(target: &str, lesson: &Handout, context: &Context<'_>) -> Option<&'static str> {
    let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
    let lacks_anchor = |page: &Handout| {
        let exists = anchor.is_empty() || anchors(page).any(|(_, known)| known == anchor);
        (!exists).then_some("is not a heading on that page")
    };
    if file.is_empty() {
        return lacks_anchor(lesson);
    }

    if let Some(problem) = file_problem(file, &[context.folder], context) {
        // Lessons can be written in any order.
        let is_lesson = context
            .exercises
            .iter()
            .any(|name| file == format!("../{name}/{FILE}"));
        return (!is_lesson).then_some(problem);
    }

    let path = context.folder.join(file);
    if path.extension()? != "md" {
        return None;
    }
    lacks_anchor(&Handout::read(&path).ok()?)
}
