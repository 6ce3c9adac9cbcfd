//! Generates a fictional class. The arguments are `DIR [STUDENTS [SEED [PLATFORM [EXERCISE…]]]]`.

use std::path::{Path, PathBuf};

use classroom::simulation::{self, Plan, Platform};
use course::Course;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut arguments = std::env::args().skip(1);
    let to: PathBuf = arguments.next().ok_or("name a folder")?.into();
    let students = arguments.next().map_or(Ok(30), |text| text.parse())?;
    let seed = arguments.next().map_or(Ok(1), |text| text.parse())?;
    let platform = match arguments.next().as_deref() {
        None | Some("moodle") => Platform::Moodle,
        Some("canvas") => Platform::Canvas,
        Some(other) => return Err(format!("`{other}` is neither moodle nor canvas").into()),
    };
    let plan = Plan {
        students,
        seed,
        platform,
        exercises: arguments.collect(),
        zip: true,
    };
    let course = Course::find(Path::new("."))?;
    println!("{}", simulation::write(&course, &plan, &to)?);
    Ok(())
}
