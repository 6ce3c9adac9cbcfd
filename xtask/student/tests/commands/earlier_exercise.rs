//! An exercise that uses an earlier one, and a given library.

use crate::workspace::{NODES, SPEC, Workspace};

const LEASES: &str = "crates/leases/src/lib.rs";
const KIT: &str = "crates/kit/src/lib.rs";

fn solution(body: &str) -> String {
    format!("pub fn grants(nodes: usize) -> usize {{\n    {body}\n}}\n")
}

fn workspace() -> Workspace {
    let workspace = Workspace::with(|it| {
        let mut spec = String::new();
        it.edit_course(SPEC, |text| {
            spec = text.replace("quorum", "leases").replace("EX00", "EX01");
            text
        });
        let spec = spec.replace(
            "\"dependencies\": []",
            "\"dependencies\": [\"kit\", \"quorum\"]",
        );
        let manifest = |name: &str| format!("[package]\nname = \"{name}\"\nedition = \"2024\"\n");
        let uses =
            "[dependencies]\nkit = { path = \"../kit\" }\nquorum = { path = \"../quorum\" }\n";
        let test = "#[test] fn three_of_four() { assert_eq!(crate::grants(4), 3); }";
        for (path, text) in [
            ("spec/leases.json", spec.as_str()),
            (
                "spec/leases.contract.rs",
                "pub fn grants(nodes: usize) -> usize;",
            ),
            ("crates/kit/Cargo.toml", &manifest("kit")),
            (KIT, ""),
            ("crates/leases/Cargo.toml", &(manifest("leases") + uses)),
            ("crates/leases/README.md", "# Leases"),
            (LEASES, &solution("quorum::majority(nodes)")),
            ("crates/leases/public/mod.rs", "mod grants;"),
            ("crates/leases/public/grants.rs", test),
            ("crates/leases/hidden/mod.rs", ""),
        ] {
            it.edit_course(path, |_| text.to_owned());
        }
    });
    workspace.write(LEASES, solution("quorum::majority(nodes)"));
    workspace
}

#[test]
fn an_item_that_the_student_has_added_elsewhere_does_not_exist_for_the_grader() {
    let workspace = workspace();
    workspace.solve("nodes / 2 + 1");
    workspace
        .run("submit leases")
        .expect(0, &["public tests 1 of 1"]);
    for (package, path, note) in [
        ("quorum", "crates/quorum/src/lib.rs", "move them into"),
        ("kit", KIT, "You have changed crates/kit/src/lib.rs"),
    ] {
        workspace.append(path, "pub fn helper() -> usize { 3 }");
        workspace.write(LEASES, solution(&format!("{package}::helper()")));
        workspace
            .run("submit leases")
            .expect(1, &["`helper`", note, "no points"]);
    }
}

#[test]
fn a_bug_in_the_earlier_exercise_costs_the_later_one_nothing() {
    let workspace = workspace();
    let note = "The grader builds with the course's quorum, not with yours.";
    workspace
        .run("check leases")
        .expect(1, &["`todo!()`", note]);
    workspace.write(NODES, "pub fn majority(");
    workspace
        .run("submit leases")
        .expect(0, &["compiles", "quorum/src/nodes.rs", note, "Upload"]);
}
