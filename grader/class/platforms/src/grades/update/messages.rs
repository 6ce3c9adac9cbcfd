//! The texts of the notes that an update produces.

use super::super::number;
use super::record::Remark;
use super::shown::Shown;

/// The warning that follows the advice to override Moodle's check for outdated rows.
pub(super) const FORCED_UPLOAD: &str = "If you tick that box, the upload replaces everything that \
    was entered since the download, and your comments lose their formatting; you do not need the \
    box if you download the worksheet in English";

/// Formats a student's entry in the note for `remark`.
pub(super) fn describe(remark: Remark, name: &str, shown: &Shown, wanted: Option<f64>) -> String {
    let current = shown.points();
    let current = current.map_or_else(|| shown.grade.clone(), |points| number::points(points, '.'));
    match (remark, wanted.map(|points| number::points(points, '.'))) {
        (
            Remark::ForeignGrade | Remark::Superseded | Remark::Lowered | Remark::PenalizedTwice,
            Some(wanted),
        ) => {
            format!("{name} ({current} instead of {wanted})")
        }
        (Remark::Overwritten, Some(wanted)) if !current.is_empty() && current != wanted => {
            format!("{name} ({current} becomes {wanted})")
        }
        (Remark::Withdrawn, _) => format!("{name} ({current})"),
        _ => name.to_owned(),
    }
}

/// Returns the text that precedes the list of students in the note for `remark`.
pub(super) fn explain(remark: Remark, platform: &str) -> String {
    let flag = "add `--overwrite STUDENT`";
    let all = "or `--overwrite-all` if you have entered nothing by hand";
    match remark {
        Remark::Open => "These students were left out, because their points are open".to_owned(),
        Remark::Outdated => format!(
            "These students were left out, because their rows changed in {platform} after this \
             file was downloaded; download it again and repeat the command"
        ),
        Remark::ForeignGrade => format!(
            "These students were left out, because {platform} has a grade that the gradebook has \
             no record of, such as one entered by hand or for missing work; to replace one, \
             {flag}, {all}"
        ),
        Remark::Lowered => format!(
            "These grades for late work were lowered in {platform}, by its late policy or by \
             hand, so they were left as they are; to upload a new grade, which the policy will \
             lower again, {flag}"
        ),
        Remark::PenalizedTwice => format!(
            "These students seem to have been penalized twice for late work: class.toml has \
             deducted points, and {platform} shows even fewer; turn off {platform}'s late policy \
             or remove [late] from class.toml, and {flag}"
        ),
        Remark::MayBePenalizedTwice => format!(
            "class.toml has deducted points for lateness, and {platform}'s late policy would \
             deduct them again; before you upload, check that the policy is off (under Late \
             Policies in the gradebook's settings)"
        ),
        Remark::Superseded => format!(
            "{platform} has an earlier grade for these students, which was left as it is: either \
             it was restored by hand, or the last file was not uploaded; to replace it, {flag}"
        ),
        Remark::RemovedGrade => {
            format!(
                "These grades were removed in {platform}, so they were left empty; to fill one in \
                 again, {flag}"
            )
        }
        Remark::ForeignComment => {
            format!(
                "These students' comments were edited in {platform}, so they were left as they \
                 are; to replace one, {flag}"
            )
        }
        Remark::UnrecordedComment => format!(
            "The gradebook has no record of these students' comments, so they were left as they \
             are: either you wrote them in {platform}, or an earlier version of Splitbrain did; \
             to replace one, {flag}, {all}"
        ),
        Remark::FlattenedComment => format!(
            "These students get a new grade, and their comments were edited in {platform}; the \
             upload keeps the text of the comments, but not their formatting, links or images"
        ),
        Remark::Overwritten => format!(
            "As you asked, the upload will replace what was entered in {platform} for these \
             students"
        ),
        Remark::Withdrawn => format!(
            "{platform} still has a grade that was withdrawn, which this upload cannot remove; \
             remove it and its feedback files in {platform}"
        ),
        Remark::Reopened => format!(
            "These students have a reopened attempt that is not submitted yet, so their grades \
             were left empty; to fill in the earlier grade, {flag}"
        ),
    }
}

/// Returns the warning that an earlier run has already filled in the same download.
pub(super) fn repeated_download(platform: &str, is_worksheet: bool) -> String {
    let consequence = if is_worksheet {
        "Moodle will skip the grades. Do not tick \"Allow updating records that have been \
         modified more recently\": the upload would replace all grades and comments that were \
         entered since the download"
    } else {
        "the upload would replace all grades that were entered since the download"
    };
    format!(
        "An earlier run has already filled in this download. If you have uploaded that run's file \
         or graded in {platform} since then, download again and repeat the command, or \
         {consequence}"
    )
}
