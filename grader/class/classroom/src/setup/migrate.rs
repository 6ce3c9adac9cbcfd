//! Completes the conversion of a gradebook that held settings, and that had the dates of downloads in
//! place of closing.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use formats::version::Version;
use gradebook::calculation::Lateness;
use gradebook::migrate::{Overlay, Remembered};
use gradebook::rules::{COURSE_MAXIMUM, Counting};
use gradebook::standing::end_of_time;
use gradebook::{Details, Directory, Gradebook};
use jiff::{SignedDuration, Timestamp};
use source::Files;
use toml_edit::Array;
use verdict::score::Points;

use super::{Setup, SetupError, document};
use crate::assessments::Assessments;
use crate::error::ClassError;
use crate::people::display_name;
use crate::results::{Entry, Results, Standings};

/// The folder beside the rules for the copies of specs and overlays whose originals have changed.
const COPIES: &str = "saved-overlays";

impl Setup {
    /// Adds the settings that an older `gradebook` remembers, without saving them. The rules' own lines
    /// take precedence.
    pub fn recall(&mut self, gradebook: &Gradebook) -> Result<(), ClassError> {
        let Some(remembered) = gradebook.remembered() else {
            return Ok(());
        };
        let versions = self.rules.versions(&self.plain);
        for (name, version) in &remembered.versions {
            if !versions.contains_key(name) && self.plain.version_of(name).is_some() {
                self.document
                    .set(Some(name), "syllabus", *version == Version::Syllabus);
            }
        }
        if let Some(zone) = remembered
            .zone
            .as_ref()
            .filter(|_| !self.rules.names_zone())
        {
            self.document.set(None, "time-zone", zone);
        }
        self.resolve()
    }

    /// Writes out all that an older `gradebook` remembers, and closes the exercises that were final in
    /// it. Returns the lines that tell the instructor.
    ///
    /// Fails if there is something to write, but the command `may_write` no settings.
    pub fn convert(
        &mut self,
        gradebook: &mut Gradebook,
        may_write: bool,
    ) -> Result<Vec<String>, ClassError> {
        self.recall(gradebook)?;
        let mut lines = Vec::new();
        gradebook.convert(|gradebook, remembered| {
            self.recall_seeds(gradebook, remembered)?;
            self.recall_leavers(gradebook, remembered)?;
            let mut copies = Files::new();
            for (name, overlay) in &remembered.overlays {
                if self.plain.package_of(name).is_ok() {
                    self.recall_overlay(name, overlay, gradebook.path(), &mut copies);
                }
            }
            if !may_write
                && (self.document.is_changed() || self.seeds.is_changed || !copies.is_empty())
            {
                return Err(ClassError::from(SetupError::NotConverted {
                    gradebook: gradebook.path().to_owned(),
                    rules: self.rules.path().to_owned(),
                }));
            }
            for (path, text) in &copies {
                let path = self.rules.beside(COPIES).join(path);
                document::replace(&path, text)?;
                lines.push(format!(
                    "Wrote {}, from the gradebook's copy",
                    path.display()
                ));
            }
            lines.extend(self.save()?);
            self.resolve()?;

            gradebook.read_times_in(&self.rules.zone())?;
            let assessments = Assessments::read(&self.rules)?;
            let calculate = |gradebook: &Gradebook| {
                Results::calculate(gradebook, self, &assessments, Details::Points)
            };
            for standings in calculate(gradebook)?.graded() {
                convert_corrections(gradebook, standings, remembered)?;
                close_what_was_final(gradebook, standings, remembered)?;
            }
            let results = calculate(gradebook)?;
            for standings in results.graded() {
                standings.store_reported(gradebook)?;
            }
            lines.extend(note_on_late_days(&results));
            Ok(())
        })?;
        Ok(lines)
    }

    fn recall_seeds(
        &mut self,
        gradebook: &Gradebook,
        remembered: &Remembered,
    ) -> Result<(), ClassError> {
        // The seed that was stored last also applied to the exercises that had not been graded.
        if let Some((name, last)) = remembered.seeds.last()
            && !self.seeds.decides(name)
        {
            let graded = gradebook.exercises()?.into_iter().map(|name| (name, None));
            let stored = remembered
                .seeds
                .iter()
                .cloned()
                .map(|(name, seed)| (name, Some(seed)));
            let own: BTreeMap<_, _> = graded.chain(stored).collect();
            self.seeds.set(last, own);
        }
        Ok(())
    }

    fn recall_leavers(
        &mut self,
        gradebook: &Gradebook,
        remembered: &Remembered,
    ) -> Result<(), ClassError> {
        let students = gradebook.students()?;
        let directory = Directory::new(&students);
        let names = |id: &str, key| directory.find(id).is_ok_and(|it| it.key == key);
        let written = self.document.get(None, "left").and_then(|it| it.as_array());
        let mut left: Array = written.cloned().unwrap_or_default();
        for student in students
            .iter()
            .filter(|it| remembered.left.contains(&it.key))
        {
            let mut ids: Vec<_> = student.person.ids.iter().collect();
            ids.sort_by_key(|id| id.kind);
            let id = ids.into_iter().find(|id| names(&id.text, student.key));
            if let Some(id) =
                id.filter(|_| !self.rules.left().iter().any(|id| names(id, student.key)))
            {
                left.push(&id.text);
            }
        }
        if !left.is_empty() {
            self.document.set(None, "left", left);
        }
        Ok(())
    }

    /// Names an exercise's overlay in the rules. If its original has changed or is gone, the gradebook's
    /// copy is added to the `copies` to write.
    fn recall_overlay(
        &mut self,
        name: &str,
        overlay: &Overlay,
        gradebook: &Path,
        copies: &mut Files,
    ) {
        let Some(origin) = overlay
            .origin
            .as_ref()
            .map(|it| gradebook.with_file_name("").join(it))
        else {
            return;
        };
        let original = course::overlay_files(&origin, name).unwrap_or_default();
        let files = overlay.files.as_ref().unwrap_or(&original);
        // A later exercise took whatever the folder had for it by then.
        if !overlay.is_used && origin.is_dir() && self.document.get(None, "overlay").is_none() {
            let path = self.path_in_rules(&origin);
            self.document.set(None, "overlay", path);
        }
        if files.is_empty() && overlay.files.is_some() {
            return;
        }
        if *files != original {
            let is_inside = |path: &str| {
                Path::new(path)
                    .components()
                    .all(|it| matches!(it, Component::Normal(_)))
            };
            copies.extend(
                files
                    .clone()
                    .into_iter()
                    .filter(|(path, _)| is_inside(path)),
            );
        }

        let has_tests = files.keys().any(|path| path.ends_with(".rs"));
        let (key, path) = match files.keys().next() {
            _ if origin.is_file() => ("spec", self.path_in_rules(&origin)),
            Some(spec) if original.is_empty() && !has_tests => ("spec", format!("{COPIES}/{spec}")),
            Some(_) if original.is_empty() => ("overlay", COPIES.to_owned()),
            _ => ("overlay", self.path_in_rules(&origin)),
        };
        // A spec in the rules replaced the remembered one, but not the remembered tests.
        let has_spec = self.document.get(Some(name), "spec").is_some();
        if self.document.get(Some(name), key).is_none() && (has_tests || !has_spec) {
            self.document.set(Some(name), key, path);
        }
    }
}

/// Gives each correction its basis, and takes the sign from one that has crossed a cap.
fn convert_corrections(
    gradebook: &mut Gradebook,
    standings: &Standings,
    remembered: &Remembered,
) -> Result<(), ClassError> {
    let name = &standings.exercise.name;
    for entry in &standings.entries {
        let key = entry.student.key;
        let Some(mut correction) = entry.calculation.correction().cloned() else {
            continue;
        };
        if let Some(replaced) = remembered
            .corrections_without_basis
            .get(&(key, name.clone()))
        {
            correction.basis = entry.basis.clone();
            correction.basis.earned = replaced.unwrap_or(entry.basis.earned);
        }
        correction.is_relative &= entry
            .calculation
            .cap()
            .is_none_or(|cap| correction.points <= cap);
        gradebook.convert_correction(key, name, &correction)?;
    }
    Ok(())
}

/// Closes an exercise for each student who could no longer gain by submitting at its last download.
fn close_what_was_final(
    gradebook: &mut Gradebook,
    standings: &Standings,
    remembered: &Remembered,
) -> Result<(), ClassError> {
    let name = &standings.exercise.name;
    let reported = gradebook.reported(name)?;
    let mut closings = BTreeMap::new();
    for entry in &standings.entries {
        let key = entry.student.key;
        let is_corrected = entry.calculation.correction().is_some();
        let downloaded_at = remembered.downloaded_at.get(&(key, name.clone()));
        if !is_corrected && downloaded_at.is_none_or(|time| last_chance(entry) > Some(*time)) {
            continue;
        }
        // If this release gives other points than the stored ones, the instructor has to see that.
        let mut closing = entry.closing.clone();
        let stored = reported.get(&key).and_then(|it| it.points);
        if !is_corrected && stored.is_some() && stored != entry.calculation.for_upload() {
            closing.earned = stored;
        }
        closings.insert(key, closing);
    }
    Ok(gradebook.keep_closings(name, &closings)?)
}

/// Returns a time after which no submission can change a student's points, if there ever was a chance.
fn last_chance(entry: &Entry) -> Option<Timestamp> {
    let mut conditions = entry.conditions.clone();
    let to_gain = match conditions.attempt {
        Counting::Best => COURSE_MAXIMUM - f64::from(entry.calculation.points()),
        Counting::Last => COURSE_MAXIMUM,
    };
    if to_gain <= 0.0 {
        return None;
    }
    if let Some(late) = &mut conditions.late
        && late.closes_after.is_none()
        && late.per_day > 0.0
    {
        let days =
            (to_gain.min(late.at_most.unwrap_or(COURSE_MAXIMUM)) / late.per_day).ceil() - 1.0;
        let days = days.clamp(0.0, 1e6) as i64 + i64::from(conditions.late_days);
        late.closes_after = Some(SignedDuration::from_hours(24 * days));
    }
    end_of_time(&conditions).max(entry.end_of_time)
}

/// Names the students who paid a late penalty because an earlier exercise had used their free days.
fn note_on_late_days(results: &Results) -> Option<String> {
    let mut names = Vec::new();
    for (index, student) in results.students.iter().enumerate() {
        let entries = || {
            results
                .graded()
                .map(|it| &it.entries[index])
                .filter(|it| it.is_expected())
        };
        let most = entries().map(|it| it.conditions.late_days).max();
        let lacked_days = |entry: &Entry| {
            let lateness = entry.standing().map(|it| it.lateness);
            matches!(lateness, Some(Lateness::Late(_, cost)) if cost > Points::ZERO)
                && Some(entry.conditions.late_days) < most
        };
        if entries().any(lacked_days) {
            names.push(display_name(&student.person));
        }
    }
    (!names.is_empty()).then(|| {
        format!(
            "Final marks now count the grades as they were given. An earlier release may have moved \
             these students' late days to give them a higher mark, so compare their marks, and use \
             `correct` to keep one: {}",
            names.join(", ")
        )
    })
}
