//! Parses the comments with which a slide shows a pause, a story, a playground or a quiz question.

use course::Course;
use formats::spec::Question;
use spacetime::story::Recording;
use starter::chapter;

use super::super::unit::Unit;

const KINDS: [&str; 4] = ["pause", "story", "playground", "quiz"];

/// What a comment on a slide refers to.
pub(super) enum Reference<'a> {
    Pause,
    Story(&'a Unit, &'a Recording, Runs),
    Playground(&'a Unit),
    Quiz(Question),
}

/// Which of a story's two runs a slide shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Runs {
    /// The run without the rule, and then the end of the run with it.
    Both,
    WithoutRule,
    WithRule,
}

/// What is wrong with a comment, and how to correct it.
pub(super) struct ReferenceError {
    pub(super) message: String,
    pub(super) remedy: String,
}

/// Parses the text between `<!--` and `-->`. Returns `None` for an ordinary comment.
pub(super) fn parse<'a>(
    comment: &str,
    course: &Course,
    units: &'a [Unit],
) -> Result<Option<Reference<'a>>, ReferenceError> {
    let comment = one_line(comment);
    let (kind, target) = comment.split_once(':').unwrap_or((&comment, ""));
    let target = target.trim();
    let reference = match kind {
        "pause" => Reference::Pause,
        "story" => find_story(target, units)?,
        "playground" => Reference::Playground(find_unit(target, units)?),
        "quiz" => Reference::Quiz(find_question(target, course, units)?),
        _ => match formats::text::nearest(kind, KINDS) {
            Some(intended) if !kind.contains(' ') => {
                return Err(ReferenceError {
                    message: format!("slides have no `{kind}`"),
                    remedy: format!("write `{intended}`"),
                });
            }
            _ => return Ok(None),
        },
    };
    Ok(Some(reference))
}

/// Looks up `EXERCISE/STORY`, which may be followed by a colon and the name of one run.
fn find_story<'a>(target: &str, units: &'a [Unit]) -> Result<Reference<'a>, ReferenceError> {
    let named_runs = [
        ("without the rule", Runs::WithoutRule),
        ("with the rule", Runs::WithRule),
    ];
    let (path, runs) = match target.split_once(':') {
        Some((path, run)) => (path, find("run", run.trim(), named_runs)?),
        None => (target, Runs::Both),
    };

    let (exercise, name) = path.split_once('/').unwrap_or((path, ""));
    let unit = find_unit(exercise, units)?;
    let stories = unit
        .stories
        .iter()
        .map(|story| (&*story.narration.name, story));
    let story = find(&format!("story of {exercise}"), name, stories)?;
    Ok(Reference::Story(unit, story, runs))
}

/// Looks up `QUIZ: FIRST WORDS` in the quizzes of the exercises and the chapters.
fn find_question(
    target: &str,
    course: &Course,
    units: &[Unit],
) -> Result<Question, ReferenceError> {
    let (name, words) = target.split_once(':').unwrap_or((target, ""));
    let words = words.trim();

    let chapters = chapter::quizzes(course).map_err(|error| ReferenceError {
        message: error.to_string(),
        remedy: format!("correct {}", chapter::QUIZZES),
    })?;
    let exercises = units
        .iter()
        .map(|unit| (unit.name(), &unit.exercise.spec.quiz));
    let quizzes = exercises.chain(chapters.iter().map(|(name, quiz)| (&**name, quiz)));
    let quiz = find("quiz", name.trim(), quizzes)?;

    let found: Vec<_> = quiz
        .iter()
        .filter(|question| one_line(&question.question).starts_with(words))
        .collect();
    if let [question] = found[..] {
        return Ok(question.clone());
    }
    let message = format!("{} questions of {name} begin with `{words}`", found.len());
    let mut remedy = "copy the first words of exactly one of these:".to_owned();
    remedy.extend(
        quiz.iter()
            .map(|question| format!("\n  {}", question.question)),
    );
    Err(ReferenceError { message, remedy })
}

fn find_unit<'a>(name: &str, units: &'a [Unit]) -> Result<&'a Unit, ReferenceError> {
    let candidates = units
        .iter()
        .filter(|unit| !unit.stories.is_empty())
        .map(|unit| (unit.name(), unit));
    find("exercise with stories", name, candidates)
}

/// Returns the candidate called `wanted`, or an error that lists all their names.
fn find<'a, T>(
    kind: &str,
    wanted: &str,
    candidates: impl IntoIterator<Item = (&'a str, T)>,
) -> Result<T, ReferenceError> {
    let mut names = Vec::new();
    for (name, candidate) in candidates {
        if name == wanted {
            return Ok(candidate);
        }
        names.push(name);
    }
    Err(ReferenceError {
        message: format!("no {kind} is called `{wanted}`"),
        remedy: format!("choose one of {}", names.join(", ")),
    })
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
