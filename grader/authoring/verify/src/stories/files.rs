//! The files that follow from an exercise's stories: their recordings, and the figures in the
//! lesson.

use std::path::Path;

use source::Files;
use spacetime::story::{FOLDER, RECORDED, Recording};
use starter::markdown::replaced;
use texts::lesson::FILE as LESSON;
use texts::lesson::stories::{END, Embedded, START, embedded};

/// Returns the expected content of each file, by its path inside the `exercise` folder.
pub(super) fn derive(exercise: &Path, recordings: &[Recording]) -> Result<Files, String> {
    let mut files = Files::new();
    for recording in recordings {
        let json = serde_json::to_string(recording).map_err(|error| error.to_string())?;
        // A line for each frame keeps diffs readable and files short.
        let json = json.replace("{\"events\":", "\n{\"events\":") + "\n";
        files.insert(
            format!("{FOLDER}/{RECORDED}/{}.json", recording.narration.name),
            json,
        );
    }
    if exercise.join(LESSON).exists() {
        let lesson = formats::text::read(&exercise.join(LESSON))
            .map_err(|error| format!("cannot read {LESSON}: {error}"))?;
        files.insert(LESSON.to_owned(), with_figures(&lesson, recordings)?);
    }
    Ok(files)
}

fn with_figures(lesson: &str, recordings: &[Recording]) -> Result<String, String> {
    let mut edits = Vec::new();
    for Embedded { name, place, .. } in embedded(lesson) {
        let place = place.ok_or(format!("{LESSON} lacks `{END}` after the story `{name}`"))?;
        let recording = recordings.iter().find(|it| it.narration.name == name);
        let figure = recording
            .ok_or_else(|| format!("{LESSON} shows the unknown story `{name}`"))?
            .figure();
        let block = format!("{START}{name} -->\n\n```text\n{figure}```\n\n{END}");
        edits.push((place, block));
    }
    Ok(replaced(lesson, edits))
}

#[cfg(test)]
mod tests {
    use super::{Recording, with_figures};

    #[test]
    fn a_figure_is_replaced_and_the_text_around_it_is_never_lost() {
        let mut recordings = [Recording::default()];
        recordings[0].narration.name = "retry".to_owned();
        let block = "<!-- story: retry -->\nstale\n<!-- end story -->";
        let filled = with_figures(&format!("before\n{block}\nafter"), &recordings).unwrap();
        assert!(
            filled.starts_with("before\n<!-- story: retry -->\n\n```text\nWithout the rule"),
            "{filled}"
        );
        assert!(
            filled.ends_with("-->\nafter") && !filled.contains("stale"),
            "{filled}"
        );
        assert_eq!(with_figures(&filled, &recordings), Ok(filled));

        let unclosed = with_figures(
            &format!("<!-- story: retry -->\nprose\n{block}"),
            &recordings,
        );
        assert!(unclosed.unwrap_err().contains("lacks `<!-- end story -->`"));
        assert!(
            with_figures(block, &[])
                .unwrap_err()
                .contains("unknown story `retry`")
        );
    }
}
