//! Turns the errors of each stage into the findings and the summary of a verdict.

use source::{Files, SyntaxError};
use source_checks::contract::Breach;
use source_checks::policy::{self, Refusal};

use super::build_context::BuildContext;
use super::stopped::Stopped;
use super::syntax_hints::{self, SyntaxHint};
use crate::compile::{Diagnostic, Side};
use crate::score::{Finding, Outcome, Place, Points};

/// Returns a one-sentence summary of what the outcome means for the submission.
pub(super) fn summary(outcome: Outcome, points: Option<Points>, passing_score: u32) -> String {
    let text = match (outcome, points) {
        (Outcome::Graded, Some(points)) if points.reaches(passing_score) => {
            return format!("{points} of 100 points: passed (from {passing_score})");
        }
        (Outcome::Graded, Some(points)) => {
            return format!("{points} of 100 points: not passed (from {passing_score})");
        }
        (Outcome::Graded, None) => "graded without points",
        (Outcome::Unusable, _) => {
            "not tested: the submission contains no sources that can be graded"
        }
        (Outcome::Refused, _) => {
            "refused before compiling: the sources break the rules for submissions"
        }
        (Outcome::ContractBroken, _) => "not tested: items of the contract are missing or altered",
        (Outcome::DoesNotCompile, _) => "not tested: the sources do not compile",
        (Outcome::Forged, _) => {
            "0 points: a control test that cannot pass was reported as passed, so the results are \
             forged"
        }
        (Outcome::OtherVersion, _) => {
            "not graded: the submission was written for the other version of the exercise"
        }
        (Outcome::GraderFault, _) => {
            "not graded: the course or the machine is at fault, which says nothing about the \
             submission"
        }
    };
    text.to_owned()
}

/// Reports files that cannot be parsed. A file that is only nested too deeply might compile, so it
/// counts as refused instead.
pub(super) fn unparsed(errors: &[SyntaxError], files: &Files) -> Stopped {
    let mut stopped = Stopped::new(Outcome::DoesNotCompile, Vec::new());
    for error in errors {
        if error.too_deep {
            stopped.outcome = Outcome::Refused;
            stopped.findings.push(nesting_finding(error, files));
        } else {
            stopped.findings.push(syntax_finding(error, files));
        }
    }
    stopped
}

fn nesting_finding(error: &SyntaxError, files: &Files) -> Finding {
    let remedy =
        "store parts of the expression in variables with `let`, or move them into functions";
    let finding = Finding::new("nesting", &error.message, Some(remedy));
    located(finding, files, &error.path, error.line, error.column)
}

fn syntax_finding(error: &SyntaxError, files: &Files) -> Finding {
    let text = files.get(&error.path).map_or("", String::as_str);
    let hint = syntax_hints::explain(text, error.line, error.column).unwrap_or(SyntaxHint {
        line: error.line,
        column: error.column,
        message: error.message.clone(),
        remedy: "`cargo check` shows the same error with its context",
    });
    let finding = Finding::new("syntax", hint.message, Some(hint.remedy));
    located(finding, files, &error.path, hint.line, hint.column)
}

pub(super) fn refused(refusals: &[Refusal], files: &Files) -> Stopped {
    let finding = |refusal: &Refusal| {
        let message = format!("`{}`: {}", refusal.found, refusal.reason);
        let finding = Finding::new(refusal.rule, message, Some(&refusal.instead));
        located(finding, files, &refusal.path, refusal.line, refusal.column)
    };
    Stopped::new(Outcome::Refused, refusals.iter().map(finding).collect())
}

pub(super) fn contract_broken(breaches: &[Breach], files: &Files) -> Stopped {
    let finding = |breach: &Breach| {
        let finding = Finding::new(&breach.item, &breach.message, Some(&breach.remedy));
        match &breach.place {
            Some((path, line)) => located(finding, files, path, *line, 1),
            None => finding,
        }
    };
    let findings = breaches.iter().map(finding).collect();
    Stopped::new(Outcome::ContractBroken, findings)
}

/// Reports the compiler's errors. If all of them are in the contract's probes, the outcome is a
/// broken contract.
pub(super) fn rejected(diagnostics: &[Diagnostic], context: &BuildContext) -> Stopped {
    let findings = diagnostics
        .iter()
        .map(|found| compiler_finding(found, context))
        .collect();
    let contract_only = diagnostics
        .iter()
        .all(|found| matches!(found.side, Side::Probe { .. }));
    let outcome = if contract_only {
        Outcome::ContractBroken
    } else {
        Outcome::DoesNotCompile
    };
    Stopped::new(outcome, findings)
}

fn compiler_finding(found: &Diagnostic, context: &BuildContext) -> Finding {
    if let (Side::Student { place, source_line }, Some(name)) = (&found.side, &found.unlinked) {
        return Finding {
            subject: policy::FOREIGN_CRATE.id.to_owned(),
            place: Some(place.clone()),
            message: format!(
                "there is no module `{name}` here, and the exercise does not list a crate of that \
                 name"
            ),
            remedy: Some(foreign_crate_remedy(found, context)),
            source_line: Some(source_line.clone()),
            ..Finding::default()
        };
    }
    let code = found.code.clone().unwrap_or_else(|| "error".to_owned());
    let message = match &found.label {
        Some(label) if !label.is_empty() => format!("{}: {label}", found.message),
        _ => found.message.clone(),
    };
    match &found.side {
        Side::Student { place, source_line } => Finding {
            subject: code,
            place: Some(place.clone()),
            message,
            remedy: found.help.clone(),
            source_line: Some(source_line.clone()),
            ..Finding::default()
        },
        Side::Probe { line } => {
            let claim = context.probes.explain(*line);
            let item = claim.map_or("the contract", |claim| &claim.item);
            let must = claim.map_or("as in the handout's prototype", |claim| &claim.claim);
            Finding::new(
                item,
                format!("`{item}` does not match the contract ({must}): {message}"),
                Some("declare it exactly as in the handout's prototype"),
            )
        }
        Side::Hidden => Finding::new(
            &code,
            format!("the tests cannot use the submission's items: {message}"),
            Some("declare every item exactly as in the handout's prototype"),
        ),
        Side::Nowhere => Finding::new(&code, message, found.help.as_deref()),
    }
}

/// Returns the compiler's suggestion, such as an import, followed by the crates that the exercise
/// allows.
fn foreign_crate_remedy(found: &Diagnostic, context: &BuildContext) -> String {
    let listed = policy::may_use(&context.spec().dependencies);
    match &found.help {
        Some(help) => format!("{help}; {listed}"),
        None => listed,
    }
}

pub(super) fn compiler_stopped(why: &str) -> Stopped {
    let remedy = "look for macros or types that expand endlessly, and for deeply nested code";
    let finding = Finding::new("compiler", why, Some(remedy));
    Stopped::new(Outcome::DoesNotCompile, vec![finding])
}

/// Adds a location to `finding`, together with the submission's line of code at that location.
fn located(finding: Finding, files: &Files, path: &str, line: usize, column: usize) -> Finding {
    let text = || files.get(path)?.lines().nth(line.checked_sub(1)?);
    Finding {
        place: Some(Place::new(path, line, column)),
        source_line: text().map(str::to_owned),
        ..finding
    }
}
