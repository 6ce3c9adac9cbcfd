//! Reads the workbooks in `workbooks/`, which LibreOffice 7.4 has saved.

use platforms::roster::is_formula_error;
use platforms::table::Table;

#[test]
fn a_workbook_has_the_cells_and_the_row_numbers_that_a_spreadsheet_shows() {
    for bytes in [
        &include_bytes!("workbooks/saved.xlsx")[..],
        include_bytes!("workbooks/saved.ods"),
    ] {
        let table = Table::from_bytes(bytes).unwrap();
        assert_eq!(table.headers()[4], "design (of 20)");
        let rows: Vec<Vec<&str>> = table.rows().map(|row| row.iter().collect()).collect();
        assert_eq!(
            rows[0][..3],
            ["Çyra Örnek", "cy@example.org", "202612345678"]
        );
        assert_eq!(
            rows[0][3..],
            ["2026-10-05 00:00:00", "7.5", "Say \"why\"\nand, how"]
        );
        assert_eq!(rows[1][2..5], ["'0007002", "2026-10-05 23:50:00", "0.3"]);
        assert!(is_formula_error(rows[1][5]), "{rows:?}");
        assert_eq!(
            table.rows().map(|row| row.line()).collect::<Vec<_>>(),
            [2, 4]
        );

        // An upload that is made from it is CSV.
        let again = Table::from_bytes(&table.to_bytes()).unwrap();
        assert_eq!(again.cell(0, 5), rows[0][5]);
    }
}

#[test]
fn a_percentage_is_never_read_as_a_fraction_of_a_point() {
    let table = Table::from_bytes(include_bytes!("workbooks/percent.xlsx")).unwrap();
    assert_eq!(table.cell(0, 1), "85%");
    let error = Table::from_bytes(include_bytes!("workbooks/percent.ods")).unwrap_err();
    assert!(error.to_string().contains("has percentages"), "{error}");
}

/// This workbook is from openpyxl, because LibreOffice has no such sheets.
#[test]
fn a_sheet_with_only_a_chart_is_left_out() {
    let table = Table::from_bytes(include_bytes!("workbooks/chart.xlsx")).unwrap();
    assert_eq!([table.cell(0, 0), table.cell(0, 1)], ["Ada", "17"]);
}

#[test]
fn the_errors_of_spreadsheets_are_known_in_many_languages() {
    let errors =
        "#NAME? #NOM? #NAAM? #WERT! #¿NOMBRE? #ИМЯ? #DIV/0! #N/A #I/T #NV Err:510 Fehler:509";
    for error in errors.split(' ') {
        assert!(is_formula_error(error), "{error}");
    }
    for comment in [
        "#1 is well argued!",
        "#3?",
        "#TODO",
        "line:510",
        "#[derive]?",
    ] {
        assert!(!is_formula_error(comment), "{comment}");
    }
}
