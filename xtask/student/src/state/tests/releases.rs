//! Imitates how earlier releases write results, including their bugs.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use crate::state::Change;
use crate::state::snapshot::Snapshot;

/// The name of a change's kind, and its value.
fn parts(change: &Change) -> (String, Value) {
    let object = json!(change).as_object().unwrap().clone();
    object.into_iter().next().unwrap()
}

/// Loads the snapshot. A conflicted file overwrites the previous backup, and the state starts
/// empty.
pub fn open_snapshot(root: &Path) -> Value {
    let path = root.join("progress.json");
    let read = fs::read_to_string(&path).map(|text| serde_json::from_str(&text));
    if let Ok(Err(_)) = read {
        fs::rename(&path, root.join("progress.json.bad")).unwrap();
    }
    let state = read.ok().and_then(Result::ok);
    state.unwrap_or_else(|| json!({"version": 1, "exercises": {}}))
}

/// Writes the snapshot on one line, so that concurrent changes always conflict. With several lines,
/// git could silently apply a change to the wrong exercise, which no reader could undo.
pub fn write_snapshot(root: &Path, exercise: &str, change: &Change) {
    let mut state = open_snapshot(root);
    state["last"] = json!(exercise);
    let (kind, value) = parts(change);
    state["exercises"][exercise][kind] = value;
    fs::write(root.join("progress.json"), format!("{state}\n")).unwrap();
}

/// The version with the log keeps only the better result of a conflict in the snapshot.
pub fn resolve_snapshot(root: &Path) {
    Snapshot::read(root)
        .unwrap()
        .resolve_conflict(root)
        .unwrap();
}

/// Appends to the log with a time after the latest known one. Like the old release, it treats every
/// line with a replaced timestamp as replaced.
pub fn write_log(root: &Path, now: u64, exercise: &str, change: &Change) {
    let path = root.join("progress/log.jsonl");
    let text = fs::read_to_string(&path).unwrap_or_default();
    let lines: Vec<&str> = text.lines().filter(|line| line.starts_with('{')).collect();
    let parse = |line: &&str| serde_json::from_str::<Value>(line).unwrap();
    let all: Vec<Value> = lines.iter().map(parse).collect();
    let is_replaced = |line: &Value| {
        all.iter().any(|other| {
            let times = other["replaces"].as_array().unwrap();
            other["exercise"] == line["exercise"] && times.contains(&line["time"])
        })
    };
    let current = all.iter().filter(|line| !is_replaced(line));
    let time_of = |line: &Value| line["time"].as_u64().unwrap();
    let time = current.clone().map(time_of).fold(now, u64::max) + 1;
    let (kind, value) = parts(change);
    let alike = current.filter(|line| line["exercise"] == exercise && line.get(&kind).is_some());
    let replaces: Vec<u64> = alike.map(time_of).collect();
    let new = json!({"time": time, "exercise": exercise, kind: value, "replaces": replaces});
    let kept: String = lines.iter().flat_map(|line| [line, "\n"]).collect();
    fs::create_dir_all(root.join("progress")).unwrap();
    fs::write(path, format!("{kept}{new}\n")).unwrap();
}
