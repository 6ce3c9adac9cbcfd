//! `splitbrain close`, with which an instructor confirms that the submissions for an exercise are
//! complete.

use classroom::closing::{self, Refusal};
use classroom::{count, display_name, local_time, one_line};
use commands::args::{CloseArgs, GradeArgs};
use commands::exit::{Failure, SUCCESS};
use commands::output;
use commands::session::Session;
use gradebook::Details;
use jiff::Timestamp;

use crate::downloads::{Download, Grader};
use crate::term::{Location, Term};

pub fn run(arguments: &CloseArgs, session: Session) -> Result<u8, Failure> {
    let name = session
        .course()
        .package_of(&arguments.exercise)
        .map_err(Failure::usage)?;
    let mut term = Location::of_term(&arguments.term)?.open_existing(session.course())?;
    let now = Timestamp::now();
    closing::check_time(term.setup.rules(), name, now).map_err(Failure::usage)?;
    let assessments = Term::assessments(&term.setup)?;

    // The instructor vouches for the download as it is now, which may be newer than the last run.
    let inputs = term.setup.rules().inputs(name);
    if let Some(inputs) = inputs.filter(|it| it.download.exists()) {
        let rules = term.setup.rules();
        let sharing = rules
            .listed_exercises()
            .filter(|it| *it != name && rules.inputs(it).as_ref() == Some(&inputs));
        let exercises = sharing.chain([name]).map(str::to_owned).collect();
        let download = Download { exercises, inputs };
        let intake = download.read(&term.setup)?;
        let exercises = download.possible_exercises(&term.setup);
        term.setup
            .check_nothing_is_lost(&term.gradebook, &exercises)?;
        let defaults = GradeArgs::default();
        (term, _) =
            Grader::new(&defaults, &session)?.grade(term, &download, intake, |_, _, _| Ok(()))?;
    }

    let mut results = term.calculate(&assessments, Details::Points)?;
    results.store(&mut term.gradebook)?;
    let standings = results
        .of(name)
        .filter(|it| it.submitted().next().is_some());
    let standings = standings.ok_or_else(|| Failure::usage(Refusal::NotGraded(name.to_owned())))?;
    let closed = closing::close(&mut term.gradebook, standings, now)?;

    let entries = || standings.current().filter(|it| it.is_expected());
    let mut text = format!("Closed {name} for {}.\n", count(closed, "student"));
    text += &closing::losses(standings, entries().filter(|it| it.can_be_closed(now)));
    let left_out = entries().filter(|it| !it.can_be_closed(now)).map(|entry| {
        let reason = match entry.has_time_until(now) {
            Some(end) => format!("can submit until {}", local_time(end, &standings.zone)),
            None => "was on no roster of this exercise".to_owned(),
        };
        format!(
            "  {}: {reason}\n",
            one_line(&display_name(&entry.student.person))
        )
    });
    let left_out: String = left_out.collect();
    if !left_out.is_empty() {
        text += &format!("\nLeft out, until you grade and close the exercise again\n{left_out}");
    }
    if !standings.changes.is_empty() {
        text += &format!(
            "\nThe points of {} have changed since the last run. Grade the class again to write the \
             updated files.\n",
            count(standings.changes.len(), "student")
        );
    }
    text += &classroom::edited_marks(&results);
    let open = entries().filter(|it| it.is_open()).count();
    if open > 0 {
        text += &format!(
            "\nClosing settles no doubt, so the grade stays open for {}. Grade the class again to see \
             why.\n",
            count(open, "student")
        );
    }
    output::print(&text)?;
    Ok(SUCCESS)
}
