//! The pages of the book, in the order of its sidebar.

use std::path::Path;

use course::{Course, Version};
use formats::outline::{Chapter, Placement, Step, working_time};
use source::Files;
use starter::chapter;

use super::markdown::{self, cell, escaped};
use super::unit::Unit;
use super::{
    BookError, Edition, Live, concepts, file_error, front, lectures, notes, read, repository, run,
    story, versions,
};

/// A course may lack any of these pages.
const GUIDES: [&str; 2] = ["stories.md", "failed-runs.md"];
/// If the course lists no chapters, whichever of these pages exist form a part of their own.
const UNLISTED_CHAPTERS: [&str; 5] = [
    "system-models.md",
    "safety-and-liveness.md",
    "consistency.md",
    "quorums.md",
    "flp-and-cap.md",
];

/// Returns the files for mdBook's `src` folder.
pub(super) fn pages(course: &Course, edition: Edition, live: &Live) -> Result<Files, BookError> {
    let folder = course.root().join(Chapter::FOLDER);
    let cards = front::cards(&folder)?;
    let load = |name| -> Result<Unit, BookError> {
        let mut unit = Unit::load_versions(course, name)?;
        unit.live_hunts = live.hunts.get(name).copied();
        if let Some([topic, _]) = cards.get(name) {
            unit.topic.clone_from(topic);
        }
        Ok(unit)
    };
    let units: Vec<_> = course
        .written()
        .into_iter()
        .map(load)
        .collect::<Result<_, _>>()?;

    let mut book = Contents {
        units: &units,
        folder: &folder,
        summary: "# Summary\n\n".to_owned(),
        next_part: None,
        files: Files::new(),
    };

    // The introductory pages come first.
    let lectures = lectures::files(course, &units)?;
    let mut start = repository::fill(&book.read("start.md")?);
    if let Some(files) = front::files(course.title(), &folder, &units, !lectures.is_empty())? {
        book.files.extend(files);
        start += "\nOn the [front page](index.html), a Raft cluster runs in your browser, above a \
             gallery of the other protocols.\n";
    }
    book.add("Start", "start.md", start);
    book.add("The path", "path.md", path_page(course, &units)?);
    book.add_existing(&GUIDES)?;
    book.files.extend(lectures);
    if let Some(index) = book.files.remove(lectures::INDEX) {
        book.add("Lectures", lectures::INDEX, index);
    }

    // Each part of the course lists its exercises and chapters.
    let outline = course.outline();
    for (number, (part, places)) in (1..).zip(outline.by_part()) {
        book.next_part = Some(part_title(number, part));
        for step in outline.steps(places) {
            match step {
                Step::Exercise(place) => {
                    if let Some(unit) = find_unit(&units, &place.package) {
                        book.add_unit(unit, place.is_elective(), edition)?;
                    }
                }
                Step::Chapter(chapter) => {
                    let (title, page) = title_and_page(course, chapter)?;
                    book.add(&title, &page, book.read(&page)?);
                }
            }
        }
    }
    if outline.chapters.is_empty() {
        book.next_part = Some("Theory".to_owned());
        book.add_existing(&UNLISTED_CHAPTERS)?;
    }

    book.next_part = Some("Reference".to_owned());
    book.add_existing(&["paxos-rules.md", "raft-rules.md"])?;
    let lessons = units.iter().map(|unit| (unit.name(), unit.lesson_page()));
    let glossary = chapter::linked_glossary(book.read("glossary.md")?, lessons);
    book.add("Glossary", "glossary.md", glossary);
    let concepts = concepts::page(course, &units, &folder.join("concepts.json"))?;
    book.add("Concepts", "concepts.md", concepts);

    book.files.insert("SUMMARY.md".to_owned(), book.summary);
    Ok(book.files)
}

struct Contents<'a> {
    units: &'a [Unit],
    folder: &'a Path,
    summary: String,
    /// A heading of the sidebar, which is left out unless a page follows.
    next_part: Option<String>,
    files: Files,
}

impl Contents<'_> {
    fn add(&mut self, title: &str, page: &str, text: String) {
        if let Some(part) = self.next_part.take() {
            self.summary += &format!("\n# {part}\n\n");
        }
        self.summary += &format!("- [{title}]({page})\n");
        self.files.insert(page.to_owned(), text);
    }

    fn read(&self, page: &str) -> Result<String, BookError> {
        let text = read(&self.folder.join(page))?.replace("{{run}}", &run::example().text());
        Ok(markdown::with_links(&text, self.folder, self.units))
    }

    fn add_existing(&mut self, pages: &[&str]) -> Result<(), BookError> {
        for page in pages.iter().filter(|page| self.folder.join(page).exists()) {
            let text = self.read(page)?;
            self.add(chapter::title(&text).unwrap_or(page), page, text.clone());
        }
        Ok(())
    }

    fn add_unit<'a>(
        &mut self,
        unit: &'a Unit,
        is_elective: bool,
        edition: Edition,
    ) -> Result<(), BookError> {
        let name = unit.name();
        let topic = unit.topic.as_str();
        let linked = |text| markdown::with_links(text, &unit.exercise.folder, self.units);

        let handout_of = |version: &'a Unit| {
            let text = markdown::with_section_links(&linked(&version.handout), version);
            versions::note(unit, version.exercise.version())
                + &markdown::with_folded_prototype(&text)
        };

        let mut pages = Vec::new();
        if let Some(lesson) = &unit.lesson {
            let text = versions::note(unit, Version::Full) + &story::embed(&linked(lesson), unit);
            pages.push(("Lesson", unit.lesson_page(), text));
        }
        pages.push(("Handout", unit.handout_page(), handout_of(unit)));
        if let Some(syllabus) = &unit.syllabus {
            let text = handout_of(syllabus);
            pages.push(("Syllabus version", syllabus.handout_page(), text));
        }
        if !unit.stories.is_empty() {
            pages.push(("Stories", unit.stories_page(), story::page(unit)));
            self.files.extend(story::drawings(unit));
        }
        if unit.live_hunts.is_some() {
            let page = format!("{name}-playground.md");
            pages.push(("Playground", page, front::playground_page(unit)));
        }
        if let Some(count @ 1..) = unit.live_hunts {
            pages.push((
                "Hunts",
                format!("{name}-hunts.md"),
                story::hunts_page(unit, count),
            ));
        }
        if edition == Edition::Instructors {
            pages.push(("Notes", format!("{name}-notes.md"), notes::page(unit)?));
        }

        pages.sort_by_key(|(_, page, _)| *page != unit.first_page());

        // Every page begins with tabs for the others. In the sidebar, they nest under the first.
        for (index, (kind, page, text)) in pages.iter().enumerate() {
            let tabs = pages.iter().map(|(other, page, _)| {
                if other == kind {
                    format!("**{other}**")
                } else {
                    format!("[{other}]({page})")
                }
            });
            let tabs = tabs.collect::<Vec<_>>().join(" ");
            let title = match (index, is_elective) {
                (0, true) => &format!("{topic} (elective)"),
                (0, false) => topic,
                _ => {
                    self.summary += "  ";
                    kind
                }
            };
            let text = format!(
                "{{{{#title {topic}: {kind}}}}}\n\n<nav class=\"tabs\">\n\n`{name}` {tabs}\n\n\
                 </nav>\n\n{text}"
            );
            self.add(title, page, text);
        }
        Ok(())
    }
}

fn part_title(number: usize, part: Option<&formats::outline::Part>) -> String {
    part.map_or("Exercises".to_owned(), |part| {
        format!("{number} · {}", part.title)
    })
}

fn find_unit<'a>(units: &'a [Unit], name: &str) -> Option<&'a Unit> {
    units.iter().find(|unit| unit.name() == name)
}

fn title_and_page(course: &Course, chapter: &Chapter) -> Result<(String, String), BookError> {
    let path = course.root().join(chapter.path());
    let text = chapter::read(course, chapter).map_err(file_error(&path))?;
    let title = chapter::title(&text).unwrap_or(&chapter.name);
    Ok((title.to_owned(), format!("{}.md", chapter.name)))
}

/// Renders the page that lists the exercises, their prerequisites and the chapters in order.
fn path_page(course: &Course, units: &[Unit]) -> Result<String, BookError> {
    let mut page =
        "# The path\n\nTake the exercises in this order. Those in **bold** are the core of the \
         course, and you can leave out any that is marked as an elective. All times are \
         estimates.\n"
            .to_owned();
    for (number, (part, places)) in (1..).zip(course.outline().by_part()) {
        page += &format!(
            "\n## {}\n\n{}\n\n| Exercise | Time | Builds on |\n|---|---|---|\n",
            part_title(number, part),
            escaped(part.map_or("", |part| &part.summary))
        );
        for step in course.outline().steps(places) {
            match step {
                Step::Exercise(place) => page.extend(exercise_row(place, units)),
                Step::Chapter(chapter) => {
                    let (title, file) = title_and_page(course, chapter)?;
                    page += &format!("| Read: [{}]({file}) | | |\n", cell(&title));
                }
            }
        }
    }
    Ok(page)
}

/// Returns the table row of an exercise, or `None` if it has not been written yet.
fn exercise_row(place: &Placement, units: &[Unit]) -> Option<String> {
    let link = |unit: &Unit| format!("[{}]({})", cell(&unit.topic), unit.first_page());
    let unit = find_unit(units, &place.package)?;
    let spec = &unit.exercise.spec;
    let name = if place.is_elective() {
        format!("{} (elective)", link(unit))
    } else {
        format!("**{}**", link(unit))
    };
    let versions = match (&unit.syllabus, unit.chosen_version) {
        (None, _) => String::new(),
        (Some(_), Some(Version::Syllabus)) => format!(
            "<br>Your workspace has the syllabus version. There is also a [full version]({}).",
            unit.lesson_page()
        ),
        (Some(syllabus), _) => format!(
            "<br>There is also a shorter [syllabus version]({}).",
            syllabus.handout_page()
        ),
    };
    let earlier = place
        .prerequisites
        .iter()
        .filter_map(|package| find_unit(units, package));
    Some(format!(
        "| {name}<br>`{}`: {}{versions} | {} | {} |\n",
        unit.name(),
        cell(
            spec.title
                .split_once(": ")
                .map_or(&*spec.title, |(_, subtitle)| subtitle)
        ),
        working_time(spec, Some(place)),
        earlier.map(link).collect::<Vec<_>>().join(", ")
    ))
}
