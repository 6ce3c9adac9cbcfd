//! JSON reports as earlier versions wrote them. Never change the files: they stand for reports that
//! people have.

use serde_json::Value;

use crate::report::{Format, Style, json, render};

/// Version 1 with the fields that it began with, and with those of the last release.
const REPORTS: [&str; 2] = [
    include_str!("report-1-first.json"),
    include_str!("report-1-latest.json"),
];

#[test]
fn a_stored_report_opens_and_keeps_every_field() {
    for stored in REPORTS {
        let verdicts = json::parse(stored).unwrap();
        let written = render(&verdicts, Format::Json, &Style::default());
        let [stored, written] = [stored, &written].map(|text| serde_json::from_str(text).unwrap());
        assert_contains(&written, &stored, "report");
    }
}

fn assert_contains(new: &Value, old: &Value, path: &str) {
    match old {
        Value::Object(fields) => {
            for (name, old) in fields {
                assert_contains(&new[name], old, &format!("{path}.{name}"));
            }
        }
        Value::Array(items) => {
            for (index, old) in items.iter().enumerate() {
                assert_contains(&new[index], old, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}
