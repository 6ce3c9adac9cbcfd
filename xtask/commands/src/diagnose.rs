//! Adds known mistakes to verdicts. A program built without the feature `diagnosis` delegates this
//! to the `diagnose` command of a program that has the feature.

use course::Course;
use verdict::grade::Options;
use verdict::score::Verdict;

use crate::args::DiagnoseArgs;
use crate::exit::{Failure, SUCCESS};
use crate::host::Host;
use crate::output;
use crate::session::Session;

/// Adds known mistakes to the `verdicts`. On any error, it prints a note and leaves them unchanged.
pub(crate) fn add_to(
    verdicts: &mut [Verdict],
    course: &Course,
    options: &Options,
    host: &dyn Host,
) {
    let mut verdicts: Vec<&mut Verdict> = verdicts.iter_mut().collect();
    verdicts.retain(|verdict| verdict.is_diagnosable_in(course));
    if !verdicts.is_empty()
        && let Err(error) = try_add(&mut verdicts, course, options, host)
    {
        anstream::eprintln!(
            "note: the comparison with known mistakes was skipped: {error}. This does not affect \
             any grade"
        );
    }
}

#[cfg(feature = "diagnosis")]
fn try_add(
    verdicts: &mut [&mut Verdict],
    course: &Course,
    options: &Options,
    _host: &dyn Host,
) -> Result<(), Box<dyn std::error::Error>> {
    Ok(source::deep_stack::on_a_deep_stack(|| {
        let mut diagnoser = mutation::diagnosis::Diagnoser::new(course, options.clone());
        for verdict in verdicts {
            let mistakes = diagnoser.diagnose(verdict);
            verdict.add_known_mistakes(mistakes);
        }
    })?)
}

#[cfg(not(feature = "diagnosis"))]
fn try_add(
    verdicts: &mut [&mut Verdict],
    course: &Course,
    options: &Options,
    host: &dyn Host,
) -> Result<(), Box<dyn std::error::Error>> {
    use std::io::Write;
    use std::process::Stdio;

    let Some(mut command) = host.diagnosis_program() else {
        return Ok(());
    };
    options.report_step(&verdicts[0].exercise, "comparing with known mistakes");
    let mut child = command
        .args([
            "diagnose",
            "--",
            &options.seed,
            &options.profile.to_string(),
        ])
        .args(course.overlay())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    // Send the verdicts themselves, because the JSON report shortens long messages.
    let request = serde_json::to_vec(verdicts)?;
    let sent = child
        .stdin
        .take()
        .map(|mut input| input.write_all(&request));
    let answer = child.wait_with_output()?;
    if !answer.status.success() {
        return Err(format!(
            "the program that runs the comparison ended with {}",
            answer.status
        )
        .into());
    }
    sent.transpose()?;
    let diagnosed: Vec<Verdict> = serde_json::from_slice(&answer.stdout)?;
    for (verdict, diagnosed) in verdicts.iter_mut().zip(diagnosed) {
        verdict.findings = diagnosed.findings;
    }
    Ok(())
}

/// Copies verdicts from standard input to standard output, and adds their known mistakes.
pub(crate) fn run(arguments: &DiagnoseArgs, host: &dyn Host) -> Result<u8, Failure> {
    let mut verdicts: Vec<Verdict> =
        serde_json::from_reader(std::io::stdin().lock()).map_err(Failure::usage)?;
    let session = Session::new(host)?.with_overlay(arguments.overlay.as_deref())?;
    let options = Options {
        profile: arguments.profile,
        jobs: 1,
        seed: arguments.seed.clone(),
        shrink: true,
        progress: None,
    };
    add_to(&mut verdicts, session.course(), &options, host);
    output::print(&serde_json::to_string(&verdicts).map_err(Failure::setup)?)?;
    Ok(SUCCESS)
}
