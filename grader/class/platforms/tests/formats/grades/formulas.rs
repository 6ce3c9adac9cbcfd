//! Tests that formulas are escaped, except in the cells by which a platform matches rows.

use platforms::grades::{Flavour, Value, csv, fill};
use platforms::person::IdKind;

use super::{grade, table, text};

const FLAVOURS: [Flavour; 3] = [Flavour::Plain, Flavour::Excel, Flavour::ExcelInEnglish];

#[test]
fn our_own_table_guards_formulas_in_headers_and_cells_but_no_number() {
    let formulas = [
        "=1+1", "+1+1", "-1+1", "--1", "@SUM(A1)", " =1", "\u{a0}=1", "＝1", "-A1",
    ];
    for flavour in FLAVOURS {
        for formula in formulas {
            let row = [formula.into(), Value::Number(-3.0), "-3".into()];
            let written = String::from_utf8(csv(&[formula, "a", "b"], [row], flavour)).unwrap();
            let written = written.trim_start_matches('\u{feff}').replace(';', ",");
            assert_eq!(written, format!("'{formula},a,b\n'{formula},-3,-3\n"));
        }
    }
}

#[test]
fn only_the_tables_for_excel_have_a_byte_order_mark() {
    let marked = FLAVOURS.map(|flavour| {
        csv(&["name"], [[Value::from("Zoë")]], flavour).starts_with("\u{feff}".as_bytes())
    });
    assert_eq!(marked, [false, true, true]);
}

#[test]
fn escaping_a_worksheet_preserves_its_bom_dashes_and_comments() {
    let header = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Online text,Last \
        modified (grade),Feedback comments\n";
    let rows = "Participant 1,=1+1,+ada@example.org,,,100.00,\"=HYPERLINK(\"\"x\"\")\",-,\n\
                Participant 2,Zoë,zoe@example.org,,,100.00,,-,- see me\n";
    let expected = "Participant \
        1,'=1+1,'+ada@example.org,,80,100.00,\"'=HYPERLINK(\"\"x\"\")\",-,<p>=2+2</p>\n\
        Participant 2,Zoë,zoe@example.org,,,100.00,,-,<p>- see me</p>\n";
    let mut ada = grade(IdKind::Email, "+ada@example.org", 80.0);
    ada.comment = Some("=2+2".to_owned());
    for mark in ["", "\u{feff}"] {
        let worksheet = table(&format!("{mark}{header}{rows}"));
        let filled = fill(worksheet, None, std::slice::from_ref(&ada)).unwrap();
        assert_eq!(text(&filled), format!("{mark}{header}{expected}"));
    }
}

#[test]
fn formulas_in_key_columns_are_reported_instead_of_escaped() {
    let cases = [
        (
            "Student,ID,SIS Login ID,Section,+Bonus (55)\n=1+1,812,-ada,@home,\n",
            "Student,ID,SIS Login ID,Section,'+Bonus (55)\n'=1+1,812,'-ada,'@home,-2.5\n",
            &[][..],
        ),
        (
            "Student,ID,SIS Login ID,Section,Bonus (55)\n=1+1,,-ada,A,\n",
            "Student,ID,SIS Login ID,Section,Bonus (55)\n'=1+1,,-ada,A,-2.5\n",
            &["-ada"],
        ),
        (
            "Last Name,Username,+Bonus [Total Pts: 10 Score] |13\n=1+1,-ada,\n",
            "Last Name,Username,'+Bonus [Total Pts: 10 Score] |13\n'=1+1,-ada,-2.5\n",
            &["-ada"],
        ),
        (
            "Username,Last Name,+Bonus Points Grade,End-of-Line Indicator\n#-ada,=1+1,,#\n",
            "Username,+Bonus Points Grade,End-of-Line Indicator\n#-ada,-2.5,#\n",
            &["+Bonus Points Grade"],
        ),
    ];
    for (download, expected, named) in cases {
        let grades = [grade(IdKind::Username, "-ada", -2.5)];
        let filled = fill(table(download), None, &grades).unwrap();
        assert_eq!(text(&filled), expected);
        let notes = filled
            .notes
            .iter()
            .filter(|it| it.text.contains("formulas"));
        let found: Vec<&str> = notes
            .flat_map(|it| &it.people)
            .map(String::as_str)
            .collect();
        assert_eq!(found, named);
    }
}
