-- After format-6.sql, this gives a gradebook of format 7. Never change it: it stands for files that people have.
PRAGMA user_version = 7;
ALTER TABLE result ADD COLUMN is_syllabus INTEGER NOT NULL DEFAULT 0;
ALTER TABLE result ADD COLUMN is_for_other_version INTEGER NOT NULL DEFAULT 0;
UPDATE result SET is_for_other_version = 1 WHERE fingerprint = 'result of b';
