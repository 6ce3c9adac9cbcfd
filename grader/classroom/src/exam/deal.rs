//! Draws each student's questions from the pool.

use std::collections::{BTreeMap, BTreeSet};

use grader::authoring::exam::{Case, OpenQuestion, Pool, Topic};
use platforms::person::Person;
use sha2::{Digest, Sha256};

use super::drawing::Drawing;
use super::printed::main_id;

/// The height that a page has for both drawings, in their units.
const ROOM: usize = 620;
/// With fewer, the wrong step could be guessed.
const LEAST_STEPS: usize = 6;
const ATTEMPTS: usize = 2_000;
/// The digits of a code that follow from the two runs. Codes of earlier versions have no others.
const RUN_DIGITS: usize = 8;

pub(super) struct Question<'a> {
    pub(super) topic: &'a Topic,
    pub(super) case: &'a Case,
    pub(super) drawing: Drawing,
}

pub(super) struct Sheet<'a> {
    /// Stands on the sheet and in the key, and changes with the runs and with the open question.
    pub(super) code: String,
    pub(super) wrong_step: Question<'a>,
    pub(super) next_step: Question<'a>,
    pub(super) open: Option<&'a OpenQuestion>,
}

/// The part of a sheet's `code` that does not depend on its open question.
pub(super) fn code_of_runs(code: &str) -> &str {
    code.get(..RUN_DIGITS).unwrap_or(code)
}

/// The same on every machine and with every compiler.
pub(super) fn hash(text: &str) -> u64 {
    Sha256::digest(text)
        .iter()
        .take(8)
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

/// A sheet for each of the `students`, in their order, with one of the `open` questions. No two have the same runs, and none
/// has the runs of one of the `codes`. Students draw in the order of their ids, so the order of a roster changes nothing.
pub(super) fn deal<'a>(
    pool: &'a Pool,
    open: &[&'a OpenQuestion],
    students: &[&Person],
    seed: &str,
    codes: &[&str],
) -> Result<Vec<Sheet<'a>>, String> {
    let mut taken = BTreeSet::from_iter(codes.iter().map(|code| code_of_runs(code).to_owned()));
    let mut order = Vec::from_iter(students.iter().enumerate());
    order.sort_by_key(|(_, student)| (main_id(student), &student.name));
    let mut sheets = BTreeMap::new();
    for (place, student) in order {
        let mut drawn = draws(pool, open, seed, main_id(student));
        let Some(sheet) = drawn.find(|sheet| taken.insert(code_of_runs(&sheet.code).to_owned()))
        else {
            return Err(format!(
                "the stories of this exercise yield only {} different sheets that fit a page; \
                 add short stories, or split the roster",
                taken.len()
            ));
        };
        sheets.insert(place, sheet);
    }
    Ok(sheets.into_values().collect())
}

/// The sheets that a student may get. The first that no other student has is theirs.
pub(super) fn draws<'a>(
    pool: &'a Pool,
    open: &[&'a OpenQuestion],
    seed: &str,
    id: &str,
) -> impl Iterator<Item = Sheet<'a>> {
    (0..ATTEMPTS).filter_map(move |attempt| draw(pool, open, &format!("{seed}\n{id}\n{attempt}")))
}

fn draw<'a>(pool: &'a Pool, open: &[&'a OpenQuestion], seed: &str) -> Option<Sheet<'a>> {
    let mut state = hash(seed);
    let mut below = |bound: usize| {
        state = hash(&state.to_string());
        (state % bound.max(1) as u64) as usize
    };
    let mut topics = Vec::from_iter(&pool.topics);
    let topic = *topics.get(below(topics.len()))?;
    let case = topic.breaches.get(below(topic.breaches.len()))?;
    let steps = (case.step + 1 + below(5)).max(LEAST_STEPS);
    let drawing = (steps <= case.trace.steps.len()).then(|| Drawing::of_run(&case.trace, steps))?;
    let wrong_step = Question {
        topic,
        case,
        drawing,
    };

    topics.retain(|it| !std::ptr::eq(*it, topic));
    let topic = *topics.get(below(topics.len()))?;
    let cases = if below(2) == 0 {
        &topic.near_misses
    } else {
        &topic.breaches
    };
    let case = cases.get(below(cases.len()))?;
    let next_step = Question {
        topic,
        case,
        drawing: Drawing::up_to(&case.trace, case.step),
    };

    let (first, second) = (&wrong_step.drawing, &next_step.drawing);
    if first.height + second.height > ROOM {
        return None;
    }
    let runs = format!("{}{}", first.svg(None).0, second.svg(None).0);
    let mut code = format!("{:08X}", hash(&runs) >> 32);
    let open = open.get(below(open.len())).copied();
    if let Some(open) = open {
        code += &format!("{:04X}", hash(&open.question) >> 48);
    }
    Some(Sheet {
        code,
        wrong_step,
        next_step,
        open,
    })
}
