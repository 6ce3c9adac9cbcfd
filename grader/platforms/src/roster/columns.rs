//! What the columns of a roster hold, by the names that platforms and people give them.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::names::one_form;
use crate::person::IdKind;

/// What a column holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Column {
    Id(IdKind),
    /// An id, and only the content shows which: a column that is called no more than `id`.
    SomeId,
    Name,
    FirstName,
    LastName,
    Group,
    HandedIn,
    Late,
    /// What Moodle says about a hand-in, in the user's language.
    Status,
}

/// The names of each kind of column, in small letters and without blanks and signs; of two columns of
/// one kind that whose name stands further in front counts.
const NAMES: [(Column, &str); 15] = [
    (
        Column::Id(IdKind::StudentNumber),
        "studentnumber studentid studentno studentnr studentidnumber sisuserid sisid sid \
         idnumber orgdefinedid universityid matriculationnumber registrationnumber \
         matrikelnummer matrikelnr matriknr matrnr matnr matrikel idnummer numérodétudiant \
         numéroétudiant numerodetudiant numeroetudiant numétudiant noétudiant \
         numérodidentification númerodeestudiante númerodeid matrícula matricula matricola \
         numerodimatricola studienummer studentnummer númerodealuno numeralbumu \
         номерзачетнойкнижки номерстудента",
    ),
    (
        Column::Id(IdKind::Email),
        "email emailaddress mail mailaddress emailadresse mailadresse universityemail \
         studentemail adressedecourriel courriel adressemail adresseemail correo \
         correoelectrónico direccióndecorreo indirizzoemail emailadres epost endereçodeemail \
         адресэлектроннойпочты почта",
    ),
    (
        Column::Id(IdKind::Username),
        "username sisloginid loginid login loginname user userid netid uid account \
         benutzername anmeldename kennung unikennung nutzername benutzerkennung \
         nomdutilisateur nombredeusuario usuario nomeutente gebruikersnaam nomedeutilizador \
         nomedeusuário логин",
    ),
    (
        Column::Id(IdKind::GitLogin),
        "github githubusername githublogin githubuser githubname githubaccount githubhandle \
         githubid gitlab gitlabusername gitlablogin gitlogin gitusername gituser git \
         githubbenutzername githubkonto",
    ),
    (
        Column::Id(IdKind::CanvasUser),
        "canvasid canvasuserid canvasuser",
    ),
    (
        Column::Id(IdKind::MoodleParticipant),
        "participant participantnumber participantid moodleparticipant",
    ),
    (
        Column::Id(IdKind::Folder),
        "folder foldername ordner handin submissionid dossier carpeta",
    ),
    (
        Column::SomeId,
        "id identifier rosteridentifier studentidentifier nr number nummer",
    ),
    (
        Column::Name,
        "name fullname studentname student displayname vollständigername nomcomplet \
         nombrecompleto nomecompleto nomecognome volledigenaam nameofstudent полноеимя фио",
    ),
    (
        Column::FirstName,
        "firstname givenname forename first vorname prénom prenom nombre nome voornaam имя",
    ),
    (
        Column::LastName,
        "lastname surname familyname last nachname familienname nom nomdefamille apellidos \
         apellido apellidoss cognome achternaam apelido sobrenome фамилия",
    ),
    (
        Column::Group,
        "group groupname team teamname gruppe groupe grupo gruppo groep équipe equipe equipo \
         squadra arbeitsgruppe группа",
    ),
    (
        Column::HandedIn,
        "handedin handedinat submittedat submissiontime submissiondate submitted \
         timesubmitted submissiontimestamp turnedin lastmodifiedsubmission abgegebenam abgegeben abgabezeit \
         abgabezeitpunkt abgabedatum zuletztgeändertabgabe dernièremodificationtravailremis \
         remisle datederemise entregado últimamodificaciónentrega últimamodificacióndelaentrega fechadeentrega ultimamodificaçãoenvio últimamodificaçãosubmissão ultimamodificaconsegna consegnato ingeleverd",
    ),
    (
        Column::Late,
        "late islate latenesshms lateness verspätet zuspät enretard retard tarde inritardo \
         telaat",
    ),
    (
        Column::Status,
        "status statut estado estatus stato ステータス 状态 état состояние статус",
    ),
];

/// A name without what people write in different ways.
pub(super) fn plain(name: &str) -> String {
    one_form(name)
        .chars()
        .filter(|letter| letter.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// The kind of column that a header names, and how well it fits: the less, the better.
fn meaning(header: &str) -> Option<(Column, usize)> {
    /// Longer cells are texts.
    const LONGEST: usize = 200;
    static BY_NAME: LazyLock<HashMap<&str, (Column, usize)>> = LazyLock::new(|| {
        let names = NAMES.iter().flat_map(|&(column, names)| {
            let ranked = names.split(' ').enumerate();
            ranked.map(move |(rank, name)| (name, (column, rank)))
        });
        names.collect()
    });
    if header.len() > LONGEST {
        return None;
    }
    BY_NAME.get(plain(header).as_str()).copied()
}

/// The column of a kind.
pub(super) fn find(headers: &[String], column: Column) -> Option<usize> {
    let ranked = headers.iter().enumerate();
    let ranked = ranked.filter_map(|(at, header)| {
        let (kind, rank) = meaning(header)?;
        (kind == column).then_some((rank, at))
    });
    ranked.min().map(|(_, at)| at)
}

/// Whether a row of a table is the header of a roster: it names an id, and something else unless it has
/// nothing else.
pub(super) fn is_header(cells: &[String]) -> bool {
    let named = cells.iter().filter_map(|cell| meaning(cell));
    let kinds: Vec<Column> = named.map(|(kind, _)| kind).collect();
    let is_id = |kind: &Column| matches!(kind, Column::Id(_) | Column::SomeId);
    let filled = cells.iter().filter(|cell| !cell.is_empty()).count();
    kinds.iter().any(is_id) && (filled == 1 || kinds.len() > 1)
}

/// Whether these are the columns of Canvas's gradebook, in which `ID` is Canvas's own.
pub(super) fn is_canvas(headers: &[String]) -> bool {
    let has = |name: &str| headers.iter().any(|header| plain(header) == name);
    has("id") && has("section") && (has("student") || has("lastname") && has("firstname"))
}

/// What a kind of id is called in messages.
pub(super) fn in_words(kind: IdKind) -> &'static str {
    match kind {
        IdKind::StudentNumber => "student number",
        IdKind::Email => "email address",
        IdKind::Username => "username",
        IdKind::CanvasUser => "Canvas user number",
        IdKind::GitLogin => "login at the code host",
        IdKind::MoodleParticipant => "participant number",
        IdKind::Folder => "folder",
    }
}
