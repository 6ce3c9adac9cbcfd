//! Parses a mutant's header: the lines above its diff.

use serde::{Deserialize, Serialize};

pub(super) struct Header {
    pub(super) title: String,
    /// Whether the file describes a correct variant instead of a mistake.
    pub(super) is_right: bool,
    pub(super) wrong: String,
    pub(super) reason: String,
    pub(super) killed_by: Vec<String>,
    pub(super) dies_by: DiesBy,
    pub(super) costs: Option<Cost>,
    pub(super) breaks: Option<String>,
    pub(super) why_it_passes: Option<String>,
}

/// The kinds of test failure that count as killing a mutant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum DiesBy {
    /// A failed assertion of a hidden test.
    #[default]
    Assertion,
    /// A failed assertion or a panic inside the crate, for mutants whose bug is the panic.
    Panic,
    /// A failed assertion or a timeout, for mutants whose bug is the hang.
    Timeout,
}

/// How much a mistake must lower the grade, which reflects the harm it would do in production.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Cost {
    /// Some points.
    #[default]
    Slight,
    /// Ten points or more.
    Serious,
    /// The exercise is not passed.
    Fails,
}

impl Cost {
    /// All costs, from lowest to highest.
    pub const ALL: [Self; 3] = [Self::Slight, Self::Serious, Self::Fails];

    /// Returns the word that a header uses for this cost.
    pub fn word(self) -> &'static str {
        match self {
            Self::Slight => "slight",
            Self::Serious => "serious",
            Self::Fails => "fails",
        }
    }
}

/// What is wrong with a header, and where.
#[derive(Debug)]
pub(super) struct ParseError {
    pub(super) line: usize,
    pub(super) message: String,
    pub(super) remedy: String,
}

const WRONG: &str = "What is wrong";
const REASON: &str = "Why people write it";
/// A correct variant has this field instead of the previous two.
const RIGHT: &str = "Why it is right";
pub(super) const KILLED_BY: &str = "Killed by";
pub(super) const DIES_BY: &str = "Dies by";
pub(super) const COSTS: &str = "Costs";
const BREAKS: &str = "Breaks";
const PASSES: &str = "Why it passes";
const KEYS: [&str; 8] = [
    WRONG, REASON, RIGHT, PASSES, KILLED_BY, DIES_BY, BREAKS, COSTS,
];

/// A key's value with the line where it starts. Continued lines are joined by a space.
struct Field {
    key: &'static str,
    line: usize,
    value: String,
}

pub(super) fn read(text: &str) -> Result<Header, ParseError> {
    let mut title = None;
    let mut fields: Vec<Field> = Vec::new();
    for (index, line) in lines(text).enumerate() {
        let number = index + 1;
        let line = line.trim();
        if let Some(heading) = line.strip_prefix("# ") {
            title.get_or_insert_with(|| heading.trim().to_owned());
        } else if let Some((key, value)) = known_key(line) {
            fields.push(Field {
                key,
                line: number,
                value: value.to_owned(),
            });
        } else if let Some(key) = misspelt_key(line) {
            let remedy = format!("write `{key}: …`");
            return Err(parse_error(
                number,
                format!("`{line}` names no field"),
                remedy,
            ));
        } else if !line.is_empty() {
            let Some(field) = fields.last_mut() else {
                let remedy = format!("move the text below one of {}", KEYS.join(", "));
                return Err(parse_error(
                    number,
                    format!("`{line}` belongs to no field"),
                    remedy,
                ));
            };
            if !field.value.is_empty() {
                field.value.push(' ');
            }
            field.value.push_str(line);
        }
    }

    // Check that the required fields are present, and parse their values.
    let title = title.ok_or_else(|| missing("a title", "# What it does wrong, in a few words"))?;
    let is_right = fields.iter().any(|field| field.key == RIGHT);
    let (wrong, reason) = if is_right {
        (String::new(), required(&fields, RIGHT)?.value.clone())
    } else {
        (
            required(&fields, WRONG)?.value.clone(),
            required(&fields, REASON)?.value.clone(),
        )
    };
    Ok(Header {
        title,
        is_right,
        wrong,
        reason,
        // `verify` reports a missing `Killed by`, and `mutants --write` can fill it in.
        killed_by: optional(&fields, KILLED_BY)?.map_or(Ok(Vec::new()), killed_by)?,
        dies_by: optional(&fields, DIES_BY)?.map_or(Ok(DiesBy::Assertion), dies_by)?,
        costs: optional(&fields, COSTS)?.map(costs).transpose()?,
        breaks: optional(&fields, BREAKS)?.map(|field| field.value.clone()),
        why_it_passes: optional(&fields, PASSES)?.map(|field| field.value.clone()),
    })
}

/// The lines of the header at the start of `text`.
pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().take_while(|line| !starts_diff(line))
}

/// Whether a line ends the header of a patch.
pub(super) fn starts_diff(line: &str) -> bool {
    ["--- ", "diff --git ", "@@ "]
        .iter()
        .any(|start| line.starts_with(start))
}

/// The header of a patch, as it is written.
pub(super) fn above_diff(text: &str) -> String {
    lines(text).flat_map(|line| [line, "\n"]).collect()
}

/// Splits a line into a known key and its value.
pub(super) fn known_key(line: &str) -> Option<(&'static str, &str)> {
    let (name, value) = line.split_once(':')?;
    let key = KEYS.into_iter().find(|key| *key == name.trim_end())?;
    Some((key, value.trim()))
}

fn misspelt_key(line: &str) -> Option<&'static str> {
    let (key, value) = line.split_once(':')?;
    // A continued `Killed by` begins with a test's name, such as `moves::a_shard_returns`.
    if value.starts_with(':') {
        return None;
    }
    // A wrapped sentence may well continue with "breaks:".
    KEYS.into_iter()
        .find(|known| *known != BREAKS && strsim::normalized_damerau_levenshtein(key, known) >= 0.7)
}

fn required<'a>(fields: &'a [Field], key: &'static str) -> Result<&'a Field, ParseError> {
    let mut found = fields.iter().filter(|field| field.key == key);
    let field = found
        .next()
        .filter(|field| !field.value.is_empty())
        .ok_or_else(|| missing(&format!("`{key}`"), &format!("{key}: …")))?;
    match found.next() {
        Some(second) => Err(parse_error(
            second.line,
            format!("`{key}` appears twice"),
            "join the two",
        )),
        None => Ok(field),
    }
}

fn optional<'a>(fields: &'a [Field], key: &'static str) -> Result<Option<&'a Field>, ParseError> {
    let is_there = fields.iter().any(|field| field.key == key);
    is_there.then(|| required(fields, key)).transpose()
}

fn killed_by(field: &Field) -> Result<Vec<String>, ParseError> {
    let mut tests: Vec<String> = Vec::new();
    for test in field.value.trim_end_matches(['.', ',']).split(',') {
        let test = test.trim().trim_matches('`');
        let is_name = |part| syn::parse_str::<syn::Ident>(part).is_ok();
        if !test.contains("::") || !test.split("::").all(is_name) {
            let message = format!("`{test}` is not the name of a test");
            let remedy = "write `file::test`, separated by commas";
            return Err(parse_error(field.line, message, remedy));
        }
        if tests.iter().any(|known| known == test) {
            let message = format!("`{test}` is named twice");
            return Err(parse_error(field.line, message, "name each test once"));
        }
        tests.push(test.to_owned());
    }
    Ok(tests)
}

fn dies_by(field: &Field) -> Result<DiesBy, ParseError> {
    match field.value.trim_end_matches('.') {
        "panic" => Ok(DiesBy::Panic),
        "timeout" => Ok(DiesBy::Timeout),
        other => Err(parse_error(
            field.line,
            format!("unknown cause `{other}`"),
            "write `panic` or `timeout`, or leave the line out if an assertion fails",
        )),
    }
}

fn costs(field: &Field) -> Result<Cost, ParseError> {
    let word = field.value.trim_end_matches('.');
    let cost = Cost::ALL.into_iter().find(|cost| cost.word() == word);
    let remedy = "write `fails`, `serious` or `slight`";
    cost.ok_or_else(|| parse_error(field.line, format!("unknown cost `{word}`"), remedy))
}

fn missing(what: &str, example: &str) -> ParseError {
    parse_error(
        1,
        format!("the header lacks {what}"),
        format!("add `{example}`"),
    )
}

fn parse_error(line: usize, message: impl Into<String>, remedy: impl Into<String>) -> ParseError {
    ParseError {
        line,
        message: message.into(),
        remedy: remedy.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::{Cost, DiesBy, read};

    const WHOLE: &str = "# Merges without the tick\n\nWhat is wrong: the receive\n\
        is no event.\nWhy people write it: it reads well.\n\n\
        Killed by: merge::a_test,\nmerge::another\nDies by: panic\nCosts: fails\n";

    fn check_refused(header: &str, line: usize, message: &str) {
        let parse_error = read(header).err().expect("the header is wrong");
        assert_eq!(
            (parse_error.line, parse_error.message.as_str()),
            (line, message)
        );
    }

    #[test]
    fn every_field_is_read_over_several_lines() {
        let header = read(WHOLE).ok().unwrap();
        assert_eq!(header.title, "Merges without the tick");
        assert_eq!(header.wrong, "the receive is no event.");
        assert_eq!(header.reason, "it reads well.");
        assert_eq!(header.killed_by, ["merge::a_test", "merge::another"]);
        assert_eq!(header.dies_by, DiesBy::Panic);
        assert_eq!(header.costs, Some(Cost::Fails));
    }

    #[test]
    fn the_header_of_a_patch_ends_where_its_diff_begins() {
        for diff in ["--- a/src/lib.rs\n", "diff --git a/x b/x\n"] {
            let header = read(&format!("{WHOLE}\n{diff}Costs: slight\n"))
                .ok()
                .unwrap();
            assert_eq!(header.costs, Some(Cost::Fails));
            assert_eq!(header.wrong, "the receive is no event.");
        }
    }

    #[test]
    fn a_test_whose_file_resembles_a_key_is_no_misspelt_key() {
        let text = "# T\nWhat is wrong: x\nWhy people write it: y\nKilled by: a::b,\n  moves::c\n";
        assert_eq!(read(text).unwrap().killed_by, ["a::b", "moves::c"]);
    }

    #[test]
    fn what_is_missing_or_misspelt_is_named() {
        check_refused("What is wrong: x\n", 1, "the header lacks a title");
        check_refused(
            &WHOLE.replace("What is wrong", "Wrong"),
            3,
            "`Wrong: the receive` belongs to no field",
        );
        check_refused(
            &WHOLE.replace("Dies by", "Die by"),
            9,
            "`Die by: panic` names no field",
        );
        check_refused(&WHOLE.replace("panic", "magic"), 9, "unknown cause `magic`");
        check_refused(&WHOLE.replace("fails", "a lot"), 10, "unknown cost `a lot`");
        check_refused(
            &WHOLE.replace("another", "an other"),
            7,
            "`merge::an other` is not the name of a test",
        );
        check_refused("# T\nstray\n", 2, "`stray` belongs to no field");
    }
}
