//! `list`: shows the exercises with their numbers, and the student's own projects.

use crate::exit::SUCCESS;
use crate::workspace::Workspace;
use crate::{project, terminal};

pub fn command(workspace: &Workspace) -> u8 {
    let specs = workspace.exercises().iter().map(|exercise| &exercise.spec);
    let rows: Vec<[&str; 3]> = specs
        .map(|spec| {
            let placement = workspace.outline().placement(&spec.package);
            let title = placement.map_or(&spec.title, |placement| &placement.title);
            [&spec.id, &spec.package, title].map(String::as_str)
        })
        .collect();
    let mut text = formats::listing::table(&rows, workspace.outline());

    let absent: Vec<[&str; 3]> = workspace
        .absent_exercises()
        .map(|place| [&place.id, &place.package, &place.title].map(String::as_str))
        .collect();
    if !absent.is_empty() {
        text += "\nTo add one of the course's other exercises: cargo xtask next EXERCISE\n\n";
        text += &formats::listing::table(&absent, workspace.outline());
    }

    let projects = project::names(workspace);
    if !projects.is_empty() {
        text += &format!("\nYour projects\n  {}\n", projects.join("\n  "));
    }
    terminal::print(&text);
    SUCCESS
}
