//! An exercise that uses an earlier one, and a given library.

use crate::workspace::{NODES, Workspace, manifest};

const LEASES: &str = "crates/leases/src/lib.rs";
const KIT: &str = "crates/kit/src/lib.rs";
const SIGNATURE: &str = "pub fn grants(nodes: usize) -> usize";

fn solution(body: &str) -> String {
    format!("{SIGNATURE} {{\n    {body}\n}}\n")
}

fn workspace() -> Workspace {
    let workspace = Workspace::with(|it| {
        let test = "assert_eq!(crate::grants(4), 3)";
        it.add_exercise("EX01", "leases", SIGNATURE, "quorum::majority(nodes)", test);
        it.edit_course("spec/leases.json", |spec| {
            let listed = r#""dependencies": ["kit", "quorum"]"#;
            spec.replace(r#""dependencies": []"#, listed)
        });
        let uses =
            "[dependencies]\nkit = { path = \"../kit\" }\nquorum = { path = \"../quorum\" }\n";
        it.edit_course("crates/leases/Cargo.toml", |text| text + uses);
        it.write_course("crates/kit/Cargo.toml", manifest("kit"));
        it.write_course(KIT, "");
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
