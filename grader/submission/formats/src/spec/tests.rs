use std::path::Path;

use serde_json::{Value, json};

use super::Spec;

/// A spec that breaks no rule, as JSON to be altered.
fn sound() -> Value {
    json!({
        "name": "a_b", "language": "rust", "type": "code", "tier": 1, "tags": [],
        "passing_score": 70, "id": "EX99", "crate": "a-b", "title": "t", "module": "m",
        "concept": "c", "difficulty": 3, "duration_minutes": 60, "xp": 10, "complexity": "O(1)",
        "prerequisites": [], "domains": [], "dependencies": [],
        "quiz": [{"question": "q", "choices": ["a", "b"], "answer": 1, "explanation": "e"}],
        "deploy": {"hackbrain_version": "5.5.2", "exercise_slug": "a-b"},
        "criteria": [{
            "name": "one", "points": 100, "category": "Core", "given": "g", "expect": "e",
            "hints": ["h"], "passage": "1.1 P", "concepts": [], "tests": ["f::t"]
        }]
    })
}

#[test]
fn each_problem_is_reported_with_the_file_and_all_of_them_at_once() {
    type Alteration = fn(&mut Value);
    let cases: [(&str, Alteration); 5] = [
        ("gives 99 points in total", |spec| {
            spec["criteria"][0]["points"] = json!(99)
        }),
        ("pasing_score", |spec| spec["pasing_score"] = json!(70)),
        ("a test may belong to only one criterion", |spec| {
            spec["criteria"][0]["tests"] = json!(["f::t", "f::t"])
        }),
        ("answers the quiz question", |spec| {
            spec["quiz"][0]["answer"] = json!(2)
        }),
        ("at least one\nspec/a-b.json has a `tier` of 9", |spec| {
            spec["tier"] = json!(9);
            spec["criteria"][0]["hints"] = json!([]);
        }),
    ];
    for (expected, alter) in cases {
        let mut spec = sound();
        alter(&mut spec);
        let error = Spec::from_json(&spec.to_string(), Path::new("spec/a-b.json")).unwrap_err();
        let text = error.to_string();
        assert!(text.starts_with("spec/a-b.json"), "{text}");
        assert!(text.contains(expected), "expected {expected:?} in {text}");
    }
}

#[test]
fn the_file_is_called_like_the_crate() {
    let read = |path: &str| Spec::from_json(&sound().to_string(), Path::new(path));
    read("spec/a-b.json").unwrap();
    read("spec/a-b/spec.json").unwrap();
    for path in ["spec/b-a.json", "spec/b-a/spec.json"] {
        let error = read(path).unwrap_err().to_string();
        assert!(error.contains("must be called a-b.json or"), "{error}");
    }
}

#[test]
fn a_comment_is_named_as_the_cause() {
    let text = format!("// Our weights.\n{}", sound());
    let error = Spec::from_json(&text, Path::new("spec/a-b.json")).unwrap_err();
    assert!(
        error.to_string().contains("does not allow comments"),
        "{error}"
    );
}

#[test]
fn tags_that_were_settings_become_fields() {
    for (tag, expected) in [
        ("shared-nothing", (true, false)),
        ("thread-names", (false, true)),
    ] {
        let mut stored = sound();
        stored["tags"] = serde_json::json!(["design", tag]);
        let spec = Spec::from_json(&stored.to_string(), Path::new("a-b.json")).unwrap();
        assert_eq!((spec.shared_nothing, spec.thread_names), expected, "{tag}");
        assert_eq!(spec.tags, ["design"]);
    }
}
