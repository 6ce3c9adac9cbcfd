//! Draws each student's questions from the pool.

use std::collections::{BTreeMap, BTreeSet};

use exam_questions::own_code::{CodeQuestion, QUESTIONS};
use exam_questions::{Case, OpenQuestion, Pool, Topic};
use platforms::person::Person;
use sha2::{Digest, Sha256};

use crate::drawing::Drawing;
use crate::printed::main_id;

/// The maximum combined height of a sheet's two drawings, in SVG units.
const MAX_HEIGHT: usize = 620;
/// The height that a page has for its three questions, in the same units.
const PAGE_HEIGHT: usize = 920;
/// The height of a question's text, and of a row of code.
const TEXT_HEIGHT: usize = 38;
const ROW_HEIGHT: usize = 12;
/// The height of the explanation that a sheet with a drawing needs.
const LEGEND_HEIGHT: usize = 90;
/// The minimum length of a run. In a shorter one, students could guess which step is wrong.
const MIN_STEPS: usize = 6;
/// How many sheets are drawn for one student before the pool counts as exhausted.
const MAX_DRAWS: usize = 2_000;
/// How many digits of a sheet's code depend on its two runs.
const RUN_DIGITS: usize = 8;

/// A question about a run of a story.
pub(crate) struct RunQuestion<'a> {
    pub(crate) topic: &'a Topic,
    pub(crate) case: &'a Case,
    pub(crate) drawing: Drawing,
}

pub(crate) enum Question<'a> {
    OwnCode(&'a CodeQuestion),
    WrongStep(RunQuestion<'a>),
    NextStep(RunQuestion<'a>),
    Open(&'a OpenQuestion),
}

#[derive(Default)]
pub(crate) struct Sheet<'a> {
    /// A hash of the questions, printed on both the sheet and the key so that they can be matched.
    pub(crate) code: String,
    pub(crate) questions: Vec<Question<'a>>,
}

impl Question<'_> {
    fn height(&self) -> usize {
        let figure = match self {
            Self::OwnCode(own) => own.rows() * ROW_HEIGHT,
            Self::WrongStep(run) | Self::NextStep(run) => run.drawing.height + LEGEND_HEIGHT,
            Self::Open(_) => TEXT_HEIGHT,
        };
        TEXT_HEIGHT + figure
    }

    /// Returns a text that differs between any two questions.
    fn identity(&self) -> String {
        match self {
            Self::OwnCode(own) => own.name.clone(),
            Self::WrongStep(run) | Self::NextStep(run) => run.drawing.svg(None).into_string(),
            Self::Open(open) => open.question.clone(),
        }
    }
}

impl<'a> Sheet<'a> {
    /// Puts a student's `own` questions first. The remaining places go to the questions of this
    /// sheet that still fit the page, and then to the `spare` ones.
    pub(crate) fn with(self, own: &'a [CodeQuestion], spare: Vec<&'a OpenQuestion>) -> Self {
        if own.is_empty() && !self.questions.is_empty() {
            return self;
        }
        let mut questions: Vec<_> = own.iter().map(Question::OwnCode).collect();
        let spare = spare.into_iter().map(Question::Open);
        for next in self.questions.into_iter().chain(spare) {
            let height: usize = questions.iter().map(Question::height).sum();
            let later = QUESTIONS.saturating_sub(questions.len() + 1);
            let fits = height + next.height() + later * 2 * TEXT_HEIGHT <= PAGE_HEIGHT;
            let is_new = || questions.iter().all(|it| it.identity() != next.identity());
            if questions.len() < QUESTIONS && fits && is_new() {
                questions.push(next);
            }
        }
        let identities: Vec<_> = questions.iter().map(Question::identity).collect();
        Self {
            code: format!("{:012X}", hash(&identities.join("\n")) >> 16),
            questions,
        }
    }
}

/// Returns the `questions` in an order that depends on the `seed`.
pub(crate) fn shuffled<'a>(
    questions: impl IntoIterator<Item = &'a OpenQuestion>,
    seed: &str,
) -> Vec<&'a OpenQuestion> {
    let mut questions: Vec<_> = questions.into_iter().collect();
    questions.sort_by_cached_key(|open| hash(&format!("{seed}\n{}", open.question)));
    questions
}

/// The part of a sheet's `code` that does not depend on its open question.
pub(crate) fn code_of_runs(code: &str) -> &str {
    code.get(..RUN_DIGITS).unwrap_or(code)
}

/// Hashes `text` in a way that is stable across machines and compilers.
pub(crate) fn hash(text: &str) -> u64 {
    Sha256::digest(text)
        .iter()
        .take(8)
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

/// Deals each student a sheet whose runs differ from all others, including the printed sheets with
/// these `codes`. Students draw in the order of their ids, so the order of the roster does not
/// matter. If the stories yield no sheet at all, the sheets are empty.
pub(crate) fn deal<'a>(
    pool: &'a Pool,
    open: &[&'a OpenQuestion],
    students: &[&Person],
    seed: &str,
    codes: &[&str],
) -> Result<Vec<Sheet<'a>>, String> {
    if draws(pool, &[], seed, "").next().is_none() {
        return Ok(students.iter().map(|_| Sheet::default()).collect());
    }
    let mut taken: BTreeSet<_> = codes
        .iter()
        .map(|code| code_of_runs(code).to_owned())
        .collect();
    let mut order: Vec<_> = students.iter().enumerate().collect();
    order.sort_by_key(|(_, student)| (main_id(student), &student.name));
    let mut sheets = BTreeMap::new();
    for (index, student) in order {
        let mut drawn = draws(pool, open, seed, main_id(student));
        let Some(sheet) = drawn.find(|sheet| taken.insert(code_of_runs(&sheet.code).to_owned()))
        else {
            return Err(format!(
                "the stories of this exercise yield only {} different sheets that fit a page; \
                 add short stories, or split the roster",
                taken.len()
            ));
        };
        sheets.insert(index, sheet);
    }
    Ok(sheets.into_values().collect())
}

/// Returns a student's candidate sheets. The student gets the first one that is not taken.
pub(crate) fn draws<'a>(
    pool: &'a Pool,
    open: &[&'a OpenQuestion],
    seed: &str,
    id: &str,
) -> impl Iterator<Item = Sheet<'a>> {
    (0..MAX_DRAWS).filter_map(move |attempt| draw(pool, open, &format!("{seed}\n{id}\n{attempt}")))
}

/// Draws the sheet for `seed`, or returns `None` if its runs are missing, too short or too tall.
fn draw<'a>(pool: &'a Pool, open: &[&'a OpenQuestion], seed: &str) -> Option<Sheet<'a>> {
    let mut state = hash(seed);
    let mut below = |bound: usize| {
        state = hash(&state.to_string());
        (state % bound.max(1) as u64) as usize
    };

    // Question 1 shows a run with a mistake, and a few steps beyond it.
    let mut topics: Vec<_> = pool.topics.iter().collect();
    let topic = *topics.get(below(topics.len()))?;
    let case = topic.breaches.get(below(topic.breaches.len()))?;
    let steps = (case.step + 1 + below(5)).max(MIN_STEPS);
    if steps > case.trace.steps.len() {
        return None;
    }
    let drawing = Drawing::of_run(&case.trace, steps);
    let wrong_step = RunQuestion {
        topic,
        case,
        drawing,
    };

    // Question 2 is about a different topic.
    topics.retain(|other| !std::ptr::eq(*other, topic));
    let topic = *topics.get(below(topics.len()))?;
    let cases = if below(2) == 0 {
        &topic.near_misses
    } else {
        &topic.breaches
    };
    let case = cases.get(below(cases.len()))?;
    let next_step = RunQuestion {
        topic,
        case,
        drawing: Drawing::up_to(&case.trace, case.step),
    };

    let first = &wrong_step.drawing;
    let second = &next_step.drawing;
    if first.height + second.height > MAX_HEIGHT {
        return None;
    }
    let runs = format!(
        "{}{}",
        first.svg(None).into_string(),
        second.svg(None).into_string()
    );
    let mut code = format!("{:08X}", hash(&runs) >> 32);
    let mut questions = vec![
        Question::WrongStep(wrong_step),
        Question::NextStep(next_step),
    ];
    if let Some(open) = open.get(below(open.len())) {
        code += &format!("{:04X}", hash(&open.question) >> 48);
        questions.push(Question::Open(open));
    }
    Some(Sheet { code, questions })
}
