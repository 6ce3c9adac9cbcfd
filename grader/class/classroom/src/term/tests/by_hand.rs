//! Marks by hand in the stored term of format 4, whose tests gave Ada and Bo 100 points, and Cy 60.

use super::{FORMAT_4, Stored};

const RULES: &str = "time-zone = 'UTC'\nexercises.quorum.by-hand = { design = 20 }\n\
                     final.groups = [{ items = ['quorum'] }]\n";
const ADA_AND_BO_AS_A_GROUP: &str = "DELETE FROM correction; \
    UPDATE download SET saved_at = '2020-12-01T00:00:00Z'; \
    UPDATE attempt SET handed_in_by = 'Owls', content = 'shared' WHERE student < 3; \
    UPDATE attempt SET content = 'own' WHERE student = 3;";

#[test]
fn a_mistyped_id_in_the_row_of_one_member_keeps_the_marks_of_the_group_open() {
    let sql = format!("{FORMAT_4}{ADA_AND_BO_AS_A_GROUP}");
    for (id, expected) in [("bo", "100 85 58 0 0"), ("boo", "? ? 58 0 0")] {
        let marks = format!(
            "email,submission,code,design (of 20)\n,Owls,code-shared,20\n\
             cy@example.org,cy,code-own,10\n{id}@example.org,Owls,code-shared,5\n"
        );
        let mut term = Stored::open(&sql, &[("class.toml", RULES), ("quorum-marks.csv", &marks)]);
        term.close();
        term.check(expected, "");
    }
}
