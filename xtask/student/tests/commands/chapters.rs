//! The chapters in `next` and `quiz`.

use crate::workspace::Workspace;

#[test]
fn next_names_the_chapters_and_quiz_asks_their_questions() {
    let workspace = Workspace::with(|it| {
        let chapters = r#""tiny", "chapters": [{"name": "votes", "before": "quorum"},
            {"name": "ties", "after": "quorum"}],"#;
        it.edit_course("spec/course.json", |text| {
            text.replace(r#""tiny","#, chapters)
        });
        for name in ["votes", "ties"] {
            it.write_course(&format!("docs/book/{name}.md"), format!("# On {name}\n"));
        }
        let quizzes = r#"{"votes": [{"question": "Who votes?", "choices": ["All", "One"],
            "answer": 0, "explanation": "Each has a say."}]}"#;
        it.write_course("docs/book/quizzes.json", quizzes);
    });
    let order = "First    docs/book/votes.md\n  Handout  crates/quorum/README.md\n  Then     \
                 docs/book/ties.md";
    workspace.run("next").expect(0, &[order]);

    let progress = workspace.progress_files();
    workspace
        .run_with_input("quiz votes", "a\n")
        .expect(0, &["Who votes?", "Each has a say.", "1 of 1 answers"]);
    workspace
        .run_with_input("quiz docs/book/votes.md", "b\n")
        .expect(0, &["the answer is a", "0 of 1 answers"]);
    assert_eq!(workspace.progress_files(), progress);
    workspace.run("quiz ties").expect(2, &["has no quiz"]);
    for command in ["quiz voets", "check votes"] {
        workspace.run(command).expect(2, &["`votes` is a chapter"]);
    }
}
