//! Writes the tables in which the markers enter their marks by hand.

use classroom::markers::updated_table;
use classroom::{Results, count, one_line};
use commands::args::ClassArgs;
use commands::exit::Failure;
use gradebook::Rules;
use platforms::grades::{Flavour, Note};
use verdict::output_file::Outlet;

use crate::outputs::{flavour, report_file};

/// Brings the table of each graded exercise up to date, and returns the text that tells the
/// instructor about the changes.
pub fn update_tables(
    arguments: &ClassArgs,
    rules: &Rules,
    results: &Results,
) -> Result<String, Failure> {
    // These tables are always opened in a spreadsheet, which needs a byte order mark.
    let flavour = match flavour(arguments) {
        Flavour::Plain => Flavour::ExcelInEnglish,
        chosen => chosen,
    };
    let files = rules.marks_files();
    let mut message = String::new();
    for standings in results.graded() {
        let name = standings.exercise.name.as_str();
        let Some(path) = files.get(name) else {
            continue;
        };
        let update = updated_table(
            path,
            rules.by_hand(name),
            standings,
            &results.students,
            flavour,
        );
        let Some(update) = update.map_err(Failure::usage)? else {
            continue;
        };
        Outlet::open(path)
            .and_then(|outlet| outlet.write_bytes(&update.bytes))
            .map_err(Failure::setup)?;

        let what = format!(
            "the markers' table, with {}",
            count(update.new_rows, "new row")
        );
        let columns = update.new_columns.iter();
        let notes =
            columns.map(|it| Note::on_file(format!("The column `{}` is new", one_line(it))));
        report_file(&mut message, path, &what, &notes.collect::<Vec<_>>());
    }
    Ok(message)
}
