//! Tables are read as people save them, and written back with nothing changed but what was set.

use std::assert_matches;

use csv::{QuoteStyle, Terminator};
use platforms::table::{Table, TableError};
use proptest::prelude::*;

const WORKSHEET: &str = "Identifier,Full name,Grade,Feedback comments\n\
    Participant 4711,\"Example, Ada\",,\n\
    Participant 4712,Müller Example,\"12.50\",\"Said \"\"well done\"\"\nand more\"\n";

const HEADERS: [&str; 4] = ["Identifier", "Full name", "Grade", "Feedback comments"];

pub fn table(text: &str) -> Table {
    Table::from_bytes(text.as_bytes()).expect(text)
}

fn cells(table: &Table) -> Vec<Vec<String>> {
    table
        .rows()
        .map(|row| row.iter().map(str::to_owned).collect())
        .collect()
}

pub fn utf16(text: &str) -> Vec<u8> {
    let marked = format!("\u{feff}{text}");
    marked.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn cells_are_unquoted() {
    let table = table(WORKSHEET);
    assert_eq!(table.headers(), HEADERS);
    assert_eq!(table.rows().len(), 2);
    assert_eq!(table.cell(0, 1), "Example, Ada");
    let müller = table.rows().nth(1).unwrap();
    assert_eq!(
        (&müller[1], &müller[2], &müller[3]),
        ("Müller Example", "12.50", "Said \"well done\"\nand more")
    );
    assert_eq!(
        (müller.position(), müller.line(), müller.width()),
        (1, 3, 4)
    );
    assert_eq!(table.column(&["grade", "Note"]), Some(2));
    assert_eq!(table.column(&["Points"]), None);
}

#[test]
fn the_same_table_is_read_from_every_way_to_save_it() {
    let clean = cells(&table(WORKSHEET));
    let semicolons = "Identifier;Full name;Grade;Feedback comments\n\
        Participant 4711;Example, Ada;;\n\
        Participant 4712;Müller Example;12.50;\"Said \"\"well done\"\"\nand more\"";
    let tabs = semicolons.replace(';', "\t");
    let saved: [(&str, Vec<u8>); 10] = [
        (
            "with a byte order mark",
            format!("\u{feff}{WORKSHEET}").into(),
        ),
        ("with semicolons", semicolons.into()),
        ("with tabs", tabs.clone().into()),
        ("as Unicode text", utf16(&tabs)),
        (
            "in Windows-1252",
            encoding_rs::WINDOWS_1252.encode(WORKSHEET).0.into(),
        ),
        (
            "with a line for Excel",
            format!("sep=;\r\n{semicolons}").into(),
        ),
        ("under a title", format!("Homework 1\n\n{WORKSHEET}").into()),
        (
            "under a title that Excel filled up",
            format!("Homework 1;;;\n;;;\n{semicolons}").into(),
        ),
        (
            "with empty rows at the end",
            format!("{semicolons}\n;;;\n;;;\n\n").into(),
        ),
        (
            "with blanks around the headers",
            WORKSHEET.replacen(",Grade,", ", Grade ,", 1).into(),
        ),
    ];
    for (form, bytes) in saved {
        let table = Table::from_bytes(&bytes).expect(form);
        assert_eq!(table.headers(), HEADERS, "{form}");
        assert_eq!(cells(&table), clean, "{form}");
        assert_eq!(table.to_bytes(), bytes, "{form}");
    }
}

#[test]
fn the_code_pages_of_other_languages_are_recognised() {
    for (encoding, name) in [
        (encoding_rs::WINDOWS_1250, "Łukasz Żółć"),
        (encoding_rs::WINDOWS_1251, "Анна Петрова"),
        (encoding_rs::WINDOWS_1253, "Ελένη Παπαδοπούλου"),
        (encoding_rs::GBK, "王小明和张伟"),
        (encoding_rs::SHIFT_JIS, "山田 たろう"),
    ] {
        let text = format!("id,name\n1,{name}\n");
        let bytes = encoding.encode(&text).0;
        let table = Table::from_bytes(&bytes).unwrap();
        assert_eq!(table.cell(0, 1), name);
        assert_eq!(table.encoding().legacy_name(), Some(encoding.name()));
        assert_eq!(table.to_bytes(), *bytes);
    }
    assert_eq!(table(WORKSHEET).encoding().legacy_name(), None);
}

#[test]
fn every_line_end_ends_a_row() {
    let text = "id,grade\n1,2\n\n3,4\n";
    for end in ["\n", "\r\n", "\r"] {
        let saved = text.replace('\n', end);
        let table = table(&saved);
        assert_eq!(cells(&table), [["1", "2"], ["3", "4"]], "{end:?}");
        assert_eq!(table.rows().nth(1).unwrap().line(), 4, "{end:?}");
        assert_eq!(table.to_bytes(), saved.as_bytes());
    }
}

#[test]
fn only_cells_that_were_set_are_rewritten() {
    let mut table = table(WORKSHEET);
    table.set(0, 2, "87.5");
    table.set(1, 2, "13");
    table.set(0, 3, "one, two\n=1+1");
    let expected = WORKSHEET
        .replacen("Ada\",,", "Ada\",87.5,\"one, two\n=1+1\"", 1)
        .replacen("\"12.50\"", "\"13\"", 1);
    assert_eq!(String::from_utf8(table.to_bytes()).unwrap(), expected);
}

#[test]
fn a_row_that_is_too_short_grows_up_to_the_cell_that_is_set() {
    let mut table = table("id,name,grade,comment\r\n1,Ada\r\n2,Bo,5,\r\n");
    assert_eq!(table.cell(0, 3), "");
    table.set(0, 3, "late");
    assert_eq!(
        table.to_bytes(),
        b"id,name,grade,comment\r\n1,Ada,,late\r\n2,Bo,5,\r\n"
    );
}

#[test]
fn unencodable_text_switches_the_file_to_utf_8() {
    let mut table = Table::from_bytes(b"name;comment\nM\xFCller;\n").unwrap();
    assert_eq!(
        (table.encoding().legacy_name(), table.cell(0, 0)),
        (Some("windows-1252"), "Müller")
    );
    table.set(0, 1, "très bien");
    assert_eq!(table.to_bytes(), b"name;comment\nM\xFCller;tr\xE8s bien\n");
    table.set(0, 1, "✓");
    assert_eq!(
        table.to_bytes(),
        "\u{feff}name;comment\nMüller;✓\n".as_bytes()
    );
}

#[test]
fn a_comment_that_moodle_wrote_keeps_its_backslashes() {
    let written = "Identifier,Grade,Feedback comments\n\
        Participant 1,2,\"say \\\"hi, you\\\"\"\n\
        Participant 2,,\n";
    let mut table = table(written);
    assert!(table.dialect().backslash);
    assert_eq!(table.cell(0, 2), "say \\\"hi, you\\\"");
    assert_eq!(table.to_bytes(), written.as_bytes());
    table.set(1, 2, "expected \\\"a\\\"");
    assert!(
        String::from_utf8(table.to_bytes())
            .unwrap()
            .ends_with("Participant 2,,\"expected \\ \"\"a\\ \"\"\"\n")
    );

    let folder = "name,folder\nAda,\"C:\\\"\nBo,\"D:\\\"\n";
    let table = self::table(folder);
    assert!(!table.dialect().backslash);
    assert_eq!(table.cell(0, 1), "C:\\");
}

#[test]
fn a_list_of_one_column_stays_whole() {
    assert_eq!(
        cells(&table("Name\nExample, Ada\nBo\nCy\n")),
        [["Example, Ada"], ["Bo"], ["Cy"]]
    );
}

#[test]
fn the_caller_can_select_the_header() {
    let text =
        "Course;Distributed systems;\nAda's group;2026;\nname;email;id\nAda;ada@example.org;7\n";
    let table = table(text).header_where(|names| names.iter().any(|name| name == "email"));
    assert_eq!(table.headers(), ["name", "email", "id"]);
    assert_eq!(cells(&table), [["Ada", "ada@example.org", "7"]]);
}

#[test]
fn other_files_are_refused_with_the_reason() {
    let message = |bytes: &[u8]| Table::from_bytes(bytes).unwrap_err().to_string();
    assert!(message(b"PK\x03\x04rest").contains("workbook"));
    assert!(message(b"\r\n<!DOCTYPE html><html>").contains("logged in"));
    assert!(message(b"").contains("empty"));
    assert!(message(b"\xEF\xBB\xBF\r\n;;\r\n").contains("empty"));
    assert!(message(b"\x7fELF\x02\x01\x01\0\0\0").contains("not a text file"));
    assert!(message(b"\xEF\xBB\xBFname,id\nM\xFCller,1\n").contains("UTF-8"));
    assert!(message(b"name,id\nBo,1\n\"Ada,2\nCy,3\n").contains("line 3"));
    assert!(message(b"name,id\n\"Ada,2\n\"Cy\",3\n").contains("line 2"));

    let missing = Table::read("no/such/file.csv".as_ref()).unwrap_err();
    assert_matches!(missing, TableError::File { .. });
    assert!(
        missing
            .to_string()
            .starts_with("no/such/file.csv: cannot be read")
    );
}

#[test]
fn a_table_above_a_limit_is_refused_with_that_limit() {
    let message = |rest: String| {
        let table = Table::from_bytes(format!("id,exam\n{rest}").as_bytes());
        table.unwrap_err().to_string()
    };
    for (rest, expected) in [
        (",".repeat(32 << 20), "larger than 32 MB"),
        (",".repeat(2_000_000), "more than 2000000 cells"),
        (",".repeat(16_384), "line 2 has more than 16384 columns"),
        (
            ",".repeat(16_000) + &"\n1,2".repeat(200),
            "more than 2000000 cells",
        ),
        ("\n".repeat(200_000), "more than 200000 lines"),
        ("\r".repeat(200_001), "more than 200000 lines"),
        (
            "1,2\n3,\"".to_owned() + &"[".repeat(2 << 20),
            "line 3 has a cell of more than 1 MB",
        ),
    ] {
        let message = message(rest);
        assert!(
            message.contains(expected),
            "expected `{expected}`: {message}"
        );
    }
    let widest = Table::from_bytes(vec!["a"; 16_384].join(",").as_bytes()).unwrap();
    assert_eq!(widest.headers().len(), 16_384);
}

/// Generates text that is full of separators, quotes and other special characters.
fn text() -> impl Strategy<Value = String> {
    let special = prop::sample::select(vec![
        ",", ";", "\t", "\"", "\\", "\r", "\n", "=", "'", " ", "\0", "\u{1b}", "ü", "🦀",
        "\u{feff}",
    ]);
    prop::collection::vec(prop_oneof![special.prop_map(str::to_owned), ".{0,4}"], 0..8)
        .prop_map(|parts| parts.concat())
}

/// Generates the cells of a four-column table, and its bytes in a random dialect and encoding.
fn saved() -> impl Strategy<Value = (Vec<Vec<String>>, Vec<u8>)> {
    let rows = prop::collection::vec(prop::collection::vec(text(), 3), 1..6);
    let separator = prop::sample::select(vec![b',', b';', b'\t']);
    let style = prop::sample::select(vec![QuoteStyle::Necessary, QuoteStyle::Always]);
    let line_end = prop::sample::select(vec![Terminator::CRLF, Terminator::Any(b'\n')]);
    let choices = (rows, separator, style, line_end, any::<bool>());
    choices.prop_map(|(mut rows, separator, style, line_end, is_wide)| {
        let mut writer = csv::WriterBuilder::new()
            .delimiter(separator)
            .quote_style(style)
            .terminator(line_end)
            .from_writer(Vec::new());
        writer
            .write_record(["id", "name", "grade", "comment"])
            .unwrap();
        for (nth, row) in rows.iter_mut().enumerate() {
            row.insert(0, nth.to_string());
            writer.write_record(&*row).unwrap();
        }
        let text = String::from_utf8(writer.into_inner().unwrap()).unwrap();
        let bytes = if is_wide { utf16(&text) } else { text.into() };
        (rows, bytes)
    })
}

#[test]
fn any_text_that_is_set_is_read_back_and_nothing_else_changes() {
    let change = (saved(), any::<prop::sample::Index>(), 1_usize..4, text());
    let name = "any_text_that_is_set_is_read_back_and_nothing_else_changes";
    testbed::property(name, 400, change, |((rows, bytes), row, column, text)| {
        let read = |bytes: &[u8]| Table::from_bytes(bytes).map_err(|error| error.to_string());
        let mut table = read(&bytes)?;
        if cells(&table) != rows {
            return Err(format!("was read as {:?}", cells(&table)));
        }
        if table.to_bytes() != bytes {
            return Err("came back changed though nothing was set".to_owned());
        }
        let row = row.index(rows.len());
        table.set(row, column, &text);
        let mut expected = rows;
        expected[row][column] = text;
        match cells(&read(&table.to_bytes())?) {
            cells if cells == expected => Ok(()),
            cells => Err(format!("was read back as {cells:?}")),
        }
    });
}
