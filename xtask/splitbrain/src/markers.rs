//! Writes the tables in which the markers enter their marks by hand, and the work that they read.

use classroom::markers::{new_tables, write_work};
use classroom::{Assessments, Results, Run, Setup, count, one_line};
use commands::args::ClassArgs;
use commands::exit::Failure;
use platforms::grades::{Flavour, Note};

use crate::downloads::Download;
use crate::outputs::{flavour, report_file};

/// Writes the rows that the markers lack into new tables. Returns the text that tells the instructor
/// about them, which is empty if there are none.
pub fn write_tables(
    arguments: &ClassArgs,
    setup: &Setup,
    assessments: &Assessments,
    results: &Results,
) -> Result<String, Failure> {
    // These tables are always opened in a spreadsheet, which needs a byte order mark.
    let flavour = match flavour(arguments) {
        Flavour::Plain => Flavour::ExcelInEnglish,
        chosen => chosen,
    };
    let mut message = String::new();
    for table in results
        .graded()
        .flat_map(|it| new_tables(setup.rules(), assessments, it, flavour))
    {
        let is_written = table.write().map_err(|error| {
            Failure::setup(format!("cannot write {}: {error}", table.path.display()))
        })?;
        if !is_written {
            continue;
        }
        let marker = table.marker.as_deref().unwrap_or("the markers");
        let what = format!(
            "a table for {marker}, with {}",
            count(table.rows, "new row")
        );
        let restored = (table.restored > 0).then(|| {
            let rows = count(table.restored, "row");
            Note::on_file(format!(
                "The marks that the gradebook has kept are filled in, in {rows}"
            ))
        });
        report_file(&mut message, &table.path, &what, restored.as_slice());
    }
    Ok(message)
}

/// Writes the folders with the work in the `downloads`, each of which has one of the `runs`. Returns a
/// line for each folder that could not be written.
pub fn write_folders(
    setup: &Setup,
    downloads: &[Download],
    runs: &[Run],
    results: &Results,
) -> String {
    let mut message = String::new();
    for (download, run) in downloads.iter().zip(runs) {
        for standings in results
            .graded()
            .filter(|it| run.has_graded(&it.exercise.name))
        {
            let problems = write_work(&download.class(setup), run, standings);
            message.extend(problems.iter().map(|it| format!("\n{}.\n", one_line(it))));
        }
    }
    message
}
