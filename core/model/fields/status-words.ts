/**
 * Decision status vocabulary in twelve languages. Matching ignores accents. In these lists, `*` matches any word ending
 * and `~` requires that no further words follow.
 */

/**
 * Builds one pattern for each first letter, which matches any of the phrases with that letter.
 * @param phrases separated by commas or newlines
 */
export function buildPatternsByLetter(phrases: string): Map<string, string> {
  const suffixesByLetter = new Map<string, string[]>();
  // `ü` also matches `u` and `ue`.
  const foldedPhrases = foldText(phrases.replaceAll(/[äöü]/g, (letter) => `${foldText(letter)}e?`));
  for (const phrase of foldedPhrases.split(/[,\n]/)) {
    const text = phrase.trim();
    const suffixes = suffixesByLetter.get(text.charAt(0));
    if (suffixes !== undefined) suffixes.push(text.slice(1));
    else if (text !== '') suffixesByLetter.set(text.charAt(0), [text.slice(1)]);
  }

  const patternsByLetter = new Map<string, string>();
  for (const [letter, suffixes] of suffixesByLetter) {
    const pattern = `${letter}(?:${suffixes.join('|')})`
      .replaceAll('*', '[a-zа-я]{0,5}')
      .replaceAll(' ', ' +')
      .replaceAll('~', '(?= *$)');
    patternsByLetter.set(letter, pattern);
  }
  return patternsByLetter;
}

/** Builds a pattern that matches any of the phrases. They are grouped by first letter for speed. */
export const buildPhrasePattern = (phrases: string): string =>
  `(?:${[...buildPatternsByLetter(phrases).values()].join('|')})`;

/** Lowercases text and strips accents from Latin letters. */
export function foldText(text: string): string {
  return text
    .toLowerCase()
    .normalize('NFKD')
    .replaceAll(/[\u0300-\u036F]/g, '')
    .normalize('NFC')
    .replaceAll('ł', 'l')
    .replaceAll('ß', 'ss')
    .replaceAll('œ', 'oe')
    .replaceAll('’', "'");
}

/**
 * Words that mean an entry is obsolete or was rejected. "Replaced" means that only in certain phrases, because a
 * current entry may say that it replaced something else.
 */
export const OBSOLETE_WORDS = `
  superseded, superceded, superseeded, supersceded, replaced(?= by), replaced(?= with), replaced~, replaced(?= in), obsolete, obsoleted, outdated,
  out of date, out-of-date, outmoded, invalid, invalidated, void, voided, rejected, refused, declined, denied, withdrawn, retracted, abandoned,
  cancelled, canceled, dropped, discarded, dismissed, reverted, reversed, revoked, rescinded, repealed, removed, retired, archived, expired,
  deprecated, depreciated, depricated, deprecate~, historic*, legacy, dead, defunct, overruled, overturned, vetoed, killed, sunset, sunsetted,
  stale, lapsed, wont do, won't do, wontfix, won't fix, will not do, end of life, eol, unused, turned down, phased out, do not use, don't use, do not follow, don't follow,
  overtaken, overridden, displaced, succeeded(?= by), moot, inactive, disabled, disapproved, unaccepted, not pursued, not going to happen, rolled back,
  undone, scrapped, nixed, shelved, ended, terminated, decommissioned, discontinued, annulled, nullified, ditched, thrown out, thrown away, voted down,
  given up, forgotten, unsupported, antiquated, deleted, cut, axed, no go, nacked, rip, closed without, closed as, closed in favo*, past
  abgelehnt*, verworfen*, ersetzt(?= durch), ersetzt(?= von), ersetzt~, abgelöst*, überholt*, obsolet, obsolete, obsoleto, obsoleta, veraltet*, ungültig*, ausser kraft,
  aufgehoben*, zurückgezogen*, widerrufen*, hinfällig*, eingestellt*, abgekündigt*, abgeschafft*, entfällt, entfallen, archiviert*, aufgegeben*,
  gestrichen*, annulliert*, storniert*, verfallen*, ausgemustert*, nichtig*, rückgängig*, abgelaufen*, ausgelaufen*,
  ausser betrieb, ausser dienst, erledigt(?= durch), zurückgenommen*, aufgelöst*, stillgelegt*, abgesetzt*, abgewiesen*, abgebrochen*, abgesagt*,
  ausgesetzt*, fallen gelassen, fallengelassen, gekippt, beendet*, entfernt*, gelöscht*, überstimmt*, überarbeitet durch, nicht weiterverfolgt,
  nicht weiter verfolgt, historisch*, tot, ausrangiert*, gekündigt*, gecancelt, ohne wirkung, unwirksam*, überflüssig*, zurückgewiesen*
  rejete*, refuse*, remplace*(?= par), remplace*~, obsolete, obsoletes~, deprecie*, perime*, caduc*, caduqu*, retire*, annule*, abroge*, depasse*, archive*, supplante*,
  invalide*, abandonne*, ecarte*, revoque*, supprime*, desuet*, expire*, decline*, revolu*, elimine*, arrete*, obsolescent*, resilie*,
  clos, close~, cloture*, sans suite, sans objet, hors service, hors vigueur, suranne*, desactive*, depublie*, decommissionne*, delaisse*, infirme*, repousse*
  rechazad*, reemplazad*, remplazad*, sustituid*, substituid*, obsolet, obsolete, obsoleto, obsoleta, descartad*, retirad*, anulad*, derogad*, cancelad*, abandonad*,
  desaprobad*, denegad*, en desuso, caducad*, deprecad*, superad*, archivad*, revocad*, invalidad*, eliminad*, desechad*, desestimad*, vencid*, dad* de baja, sin efecto, sin vigor,
  fuera de vigor, fuera de uso, inactiv*, revertid*, suprimid*, extinguid*, cerrad*, relevad*, expirad*, suspendida definitivamente, invalid*, archivad*,
  desactualizad*, antiguad*, anticuad*, discontinuad*, descontinuad*, deshechad*, deprecado, deprecada, finalizad*, terminad*
  rejeitad*, recusad*, descontinuad*, depreciad*, preterid*, revogad*, ultrapassad*, desatualizad*, desactualizad*, arquivad*, expirad*,
  em desuso, removid*, extint*, negad*, reprovad*, sem efeito, deixou de*, fora de uso, fora de vigor, encerrad*,
  inativ*, desativad*, antiquad*, defasad*, vetad*, excluid*, suprimid*, preterid*, finalizad*, superad*
  rifiutat*, respint*, rigettat*, sostituit*, superat*, deprecato, deprecata, ritirat*, annullat*, abrogat*, scartat*, abbandonat*, decadut*, archiviat*,
  revocat*, scadut*, bocciat*, dismess*, in disuso, cancellat*, invalidat*, rimoss*, sorpassat*,
  rimpiazzat*, soppress*, eliminat*, chius*, dimess*, inattiv*, disattivat*, fuori uso, senza effetto, invalid*, negat*, cassat*, terminat*, obsolet, obsolete, obsoleto, obsoleta
  afgewezen, verworpen, vervangen(?= door), vervangen~, vervangen(?= in), verouderd*, achterhaald*, vervallen, ingetrokken, afgekeurd, geannuleerd,
  geschrapt, ongeldig, opgeheven, gearchiveerd, uitgefaseerd, buiten werking, buiten gebruik, geweigerd, verlopen, herroepen, afgeschaft,
  verwijderd, afgevoerd, stopgezet, niet doorgegaan, gestopt, beeindigd, inactief, buiten dienst, opgezegd, gesloten,
  teruggetrokken, teruggedraaid, afgeblazen, gestaakt, uitgezet, nietig, verlaten, weggestemd, overbodig
  odrzucon*, zastąpion*, przestarzał*, nieaktualn*, wycofan*, anulowan*, uniewaznion*, uchylon*, porzucon*, zarchiwizowan*, wygasł*,
  niewazn*, nieobowiazując*, usunięt*, zaniechan*, zdezaktualizowan*, niezaakceptowan*, nieprzyjęt*, skasowan*, stracił*, zniesion*, cofnięt*, wycofan*, zamknięt*, wyłączon*,
  nieaktywn*, usunięt*, zakonczon*, zawetowan*, niezgodn*, odwołan*, przedawnion*, zastąpił*, bezprzedmiotow*, nieuzywan*, wyparta, wyparty
  отклонен*, отвергнут*, отменен*, отозван*, устарел*, устаревш*, заменен*(?= на), заменен*(?= adr), заменен*~, в архиве
  폐기, 폐기됨, 거부됨, 거절됨, 기각, 기각됨, 대체됨, 철회, 철회됨, 사용 중단`;

/** These mark a proposal that the team has put aside on purpose. */
export const POSTPONED_WORDS = `
  on hold, deferred, postponed, paused, parked, blocked, backlog
  zurückgestellt*, vertagt*, verschoben*, pausiert*, angehalten*
  reporte*, suspendu*, en suspens, differe*, en pause
  en espera, aplazad*, pospuest*, en pausa
  em espera, adiad*, suspens*, em pausa
  in sospeso, rimandat*, rinviat*, sospes*, in pausa
  uitgesteld, aangehouden, opgeschort, in de wacht
  odlozon*, wstrzyman*, zawieszon*
  отложен*
  보류`;

/** Words by language code. A new ADR's language is the one whose words its neighbors use. */
type WordsByLanguage = Readonly<Record<string, string>>;

export const PROPOSED_WORDS: WordsByLanguage = {
  en: `
    proposed, proposal, propose~, propsed, suggested, suggestion, draft*, wip, work in progress, in progress, pending, open, rfc, request for comment*,
    in review, under review, in discussion, under discussion, under consideration, in consideration, under evaluation, being discussed, discussing, discussion,
    for review, for discussion, for comment*, to be decided, to be discussed, to be confirmed, to be approved, to be reviewed, needs revision, tbd, tbc,
    undecided, unapproved, idea, planned, needs review, needs decision, needs approval, needs discussion,
    ready for review, review, provisional, incomplete, placeholder, new, submitted, candidate, experimental, exploring, investigating, trial, needs a, feedback welcome, under construction,
    tentative, preliminary, in preparation, in the works, outline, sketch, brainstorm*, early, upcoming, under study, under vote,
    voting, in voting, last call, soliciting, unresolved, to do, todo, to be written, not started, in consultation, comments welcome, circulated,
    in draft, stub, unfinished, ongoing, active discussion, considering, rfd, circulating, suggested`,
  de: `
    vorgeschlagen*, vorschlag, entwurf*, offen*, in arbeit, in bearbeitung, in prüfung, in diskussion, in abstimmung, in klärung, in vorbereitung,
    zur diskussion, zur abstimmung, zur prüfung, zur entscheidung, zur freigabe, zu entscheiden, ausstehend*, steht aus, diskutiert, geplant*,
    unentschieden, idee, wartet auf, in review, in der diskussion, in beratung, angedacht,
    im entwurf, vorläufig*, zur kommentierung, geprüft wird, noch geprüft, geprüft~, in planung, unfertig*, unter vorbehalt, zur durchsicht, zur ansicht,
    in begutachtung, strittig*, beantragt*, eingereicht*, skizze, arbeitsstand, in entstehung, wird geprüft, unvollständig*, in erarbeitung`,
  fr: `
    propose*, proposition, brouillon*, ebauche*, en discussion, en cours*, en revue, en relecture, a valider, a decider, a discuter,
    a l'etude, projet, a confirmer, en projet, a definir, en preparation, en redaction, provisoire*, en debat, en etude,
    en evaluation, en examen, en consultation, soumis*, a revoir, a completer, en concertation, a approuver, en redaction, en chantier, suggere*`,
  es: `
    propuest*, borrador*, en revision, en discusion, en debate, en curso, en evaluacion, en estudio, pendiente*,
    por decidir, por aprobar, a decidir, en consideracion, en proceso, en borrador, por definir, sin decidir, en preparacion, en elaboracion, en consulta,
    en redaccion, provisional*, sugerid*, planificad*, en votacion, en tramite, por revisar, por confirmar, por validar, a definir, abiert*, en analisis, esperando`,
  pt: `
    propost*, rascunho*, em analise, em discussao, em revisao, em avaliacao, em andamento, em estudo, em aberto, pendente*,
    a decidir, em elaboracao, em votacao, em rascunho, a definir, em preparacao, em consulta, em curso, em consideracao, provisori*,
    sugerid*, planejad*, por decidir, por aprovar, em debate, abert*, minuta, esboco, em construcao, a aprovar, a discutir, indefinid*`,
  it: `
    bozza*, in discussione, in revisione, in valutazione, in corso*, da decidere, da approvare, da discutere, da valutare,
    apert*, in esame, in lavorazione, in bozza, da definire, in preparazione, in stesura, provvisori*, suggerit*, pianificat*,
    in consultazione, in votazione, in fase di*, in studio, in elaborazione, da confermare, da rivedere, da validare, in dibattito, indecis*, pendente`,
  nl: `
    voorgesteld*, voorstel, concept*, in bespreking, in behandeling, in discussie, ter discussie, ter beoordeling, ter goedkeuring, ter besluitvorming,
    onder review, onder bespreking, open, in overweging, in beoordeling, te beslissen, in voorbereiding, in concept, voorlopig*, gepland, in uitvoering, in review,
    in onderzoek, in overleg, ter review, ter beslissing, ter inzage, ter consultatie, onbeslist, ingediend, schets, te bespreken, idee, kladversie, klad, onderhanden`,
  pl: `
    proponowan*, zaproponowan*, propozycja, szkic*, robocz*, projekt, w dyskusji, do decyzji, do dyskusji, do zatwierdzenia,
    do akceptacji, w przeglądzie, w przygotowaniu, niezatwierdzon*, rozwazan*, w toku, otwart*, do przeglądu, nierozstrzygniet*, do omówienia, wstępn*, tymczasow*, w opracowaniu, w konsultacji*,
    planowan*, sugerowan*, zgłoszon*, do uzgodnienia, do potwierdzenia, do rozwazenia, w recenzji, brudnopis, do weryfikacji, w ocenie, pomysł`,
  ru: `
    предложен*, черновик, на рассмотрении, на обсуждении, на согласовании`,
  ko: `
    제안, 제안됨, 초안, 검토 중`,
};

/**
 * Words that mean an entry is current. Unknown words also count as current, so this list matters only for words that
 * follow a negation or another status word.
 */
export const CURRENT_WORDS: WordsByLanguage = {
  en: `
    accepted, accpeted, approved, adopted, agreed, active, valid, current, in force, in effect, effective, implemented, implementable, implementing, decided, ratified,
    confirmed, released, ready for release, shipped, deployed, completed, final, finalized, done, merged, endorsed, enacted, used, in use, applicable, chosen, relevant, resolved, passed, reinstated, used, followed, binding, supported, needed, required, maintained, recommended,
    accurate, true, correct, pursued, selected, up to date, signed off, live, official, taken, applied, enforced, ok, good, wanted, doable, viable, possible, feasible`,
  de: `
    angenommen*, akzeptiert*, beschlossen*, genehmigt*, gültig*, aktuell, aktiv*, in kraft, umgesetzt*, entschieden*, verabschiedet*,
    freigegeben*, bestätigt*, zugestimmt, gilt, relevant, übernommen*, festgelegt*, gebilligt*, verbindlich*, abgestimmt*, abgenommen*, zulässig*, verwendet, benutzt, genutzt,
    anwendbar, notwendig, nötig, weiterverfolgt, empfohlen, unterstützt, wirksam*, zutreffend*, gewählt*, gewünscht*, machbar`,
  fr: `
    accepte*, approuve*, adopte*, valide*, valable*, retenu*, en vigueur, decide(?!r)*, acte~, actif, active, applique*, applicable, confirme*, ratifie*, utilise*, pertinent*, choisi*, autorise*, suivi*, recommande*, necessaire, a jour, d'actualite`,
  es: `
    aceptad*, aprobad*, adoptad*, vigente*, en vigor, valid*, decidid*, activ*, acordad*, confirmad*, implementad*, aplicable, ratificad*, en uso, usad*, utilizad*, necesari*, recomendad*, elegid*, autorizad*, relevante, actual, aceptable, validad*, viable`,
  pt: `
    aceit*, aprovad*, adotad*, em vigor, ativ*, homologad*, aplicavel, acordad*, usad*, utilizad*, necessari*, recomendad*, escolhid*, autorizad*, em uso, validad*, viavel, atual`,
  it: `
    accettat*, approvat*, adottat*, in vigore, deciso, decisa, attiv*, implementat*, confermat*, applicabile, ratificat*, valid*, in uso, usat*, utilizzat*, necessari*, raccomandat*, scelt*, autorizzat*, attuale, convalidat*, accolt*, vigente`,
  nl: `
    geaccepteerd*, aanvaard*, goedgekeurd*, aangenomen, besloten, actief, actueel, van kracht, geldig*, vastgesteld*, van toepassing, akkoord, in gebruik, gebruikt, nodig, relevant, aanbevolen, gekozen, bekrachtigd, ingevoerd, bindend, haalbaar`,
  pl: `
    zaakceptowan*, przyjęt*, zatwierdzon*, obowiązuj*, aktywn*, aktualn*, wazn*, wdrozon*, uchwalon*, potwierdzon*, w uzyciu, uzywan*, stosowan*, potrzebn*, zalecan*, wybran*, akceptowan*, uzgodnion*`,
  ru: `
    принят*, утвержден*, одобрен*, согласован*, действует, актуальн*, реализован*`,
  ko: `
    승인, 승인됨, 채택, 채택됨`,
};

/** The current words that report progress. ctx doesn't write them for "accepted", because they claim more. */
export const COMPLETED_WORDS = `
  implemented, implementing, release, shipped, deployed, completed, done, merged, applied, live, reinstated, amended, extended, refined, clarified
  umgesetzt, applique, implementad, implementat, ingevoerd, wdrozon, реализован, 実装, 稼働, 实施, 實施, 执行, 运行`;

/** The obsolete words that turn a proposal down. */
export const REJECTED_WORDS = `
  rejected, refuse, declined, denied, abgelehnt, verworfen, abgewiesen, rejete, rechazad, denegad, descartad, rejeitad, recusad, reprovad
  rifiutat, respint, rigettat, bocciat, scartat, afgewezen, verworpen, afgekeurd, odrzucon, отклонен, отвергнут, 거부, 거절, 기각
  却下, 不採用, 不採択, 不承認, 否決, 棄却, 拒绝, 拒絕, 否决, 驳回, 駁回, 未采纳, 未通过`;

/** A pattern for "replaced" in Japanese, Chinese and Korean. */
export const REPLACED_WORDS_CJK = '置き?換え?|取代|替代|替[换換]|대체';

export const NOT_YET_WORDS = `awaiting, waiting for, up for, needs more, seeking, looking for, nog te, non encore, not yet, noch nicht, pas encore, aun no, todavia no, ainda nao, ancora non, non ancora, nog niet, jeszcze nie,
  yet to be, awaits, not final, not decided, not finished, not complete, not ready, wartet, noch offen, noch in, noch zu, aguardando,
  in attesa, in afwachting, en attente, jeszcze, w trakcie, oczekuj*`;

export const NO_LONGER_WORDS = `no longer~, ausser kraft, deixou de, stracil*,
  nicht mehr, nicht länger, gilt nicht mehr, gilt nicht länger, plus en,
  plus valable*, plus valide*, plus applicable*, plus utilise*, plus d'actualite, n'est plus, ne s'applique plus, n'a plus, ya no, ja nao, nao mais,
  nao e mais, nao esta mais, nao se aplica, non piu, non e piu, non si applica, niet meer, niet langer, geldt niet meer, geldt niet langer,
  juz nie, nie obowiązuj*, does not apply, doesn't apply, does not hold, does no longer apply, gilt nicht, no se aplica, no aplica`;

export const NEGATION_WORDS = 'not, never, nicht, nie, non, no, nao, niet, pas, wurde nicht, wird nicht, не';

/** Words that may precede a status word: references to the decision, auxiliary verbs and adverbs of time. */
export const LEADING_WORDS = `
  this, the, it, we, adr, rfc, tep, decision, record, document, proposal, entry, rule, convention, learning, status, state, has, have, had, been, is,
  was, were, be, got, became, now, then, later, currently, since, since then, meanwhile, subsequently, finally, eventually, formally, officially,
  fully, completely, entirely, already, but, and, also, as of, on, in, from, back to, again, still, marked as, marked, considered, explicitly, recently, a, an
  diese*, die, der, das, entscheidung, beschluss, regel, ist, wurde, wird, worden, inzwischen, mittlerweile, später, dann, jetzt, nun, seit, seitdem,
  am, aber, und, wieder, zwischenzeitlich, heute, komplett, vollständig, danach, offiziell, bereits, schliesslich, als
  cette, ce, la, le, l', decision, regle, est, a, ete, puis, ensuite, maintenant, depuis, mais, et, desormais, aujourd'hui, finalement, entierement, devenue*
  esta, este, la, el, regla, ha, sido, fue, luego, despues, ahora, desde, pero, y, actualmente, posteriormente, finalmente, totalmente, queda, quedo
  decisao, regra, foi, e, depois, agora, mas, atualmente, hoje, em, totalmente, ficou
  questa, questo, decisione, regola, stata, stato, poi, ora, adesso, ma, successivamente, attualmente, dopo, in seguito, ed
  dit, deze, besluit, beslissing, regel, werd, is, sinds, nu, daarna, maar, en, inmiddels, volledig, ondertussen, intussen, op
  ta, ten, decyzja, zasada, jest, zostala, zostalo, zostal, byla, potem, pozniej, nastepnie, teraz, obecnie, ale, i, juz, calkowicie, od`;

/**
 * Words that may follow a status word. A status word followed by any other word is treated as an adjective, as in
 * "rejected requests are logged".
 */
export const TRAILING_WORDS = `
  by, in, on, at, since, as, with, for, from, due, because, after, before, until, to, see, use, per, via, and, but, or, now, then, later, again, once,
  when, already, without, under, during, following, pending, if, while, it, this, anymore, any more, together, along, except, out, instead,
  unanimously, provisional, adr*, rfc*, pr, tep*, soon, today, yesterday, approval, review, please, v
  durch, von, vom, am, im, in, seit, wegen, weil, da, zu, zum, zur, für, mit, bei, auf, nach, ab, und, aber, oder, siehe, zugunsten, ohne, per, bis,
  einstimmig, worden, laut, aus, aufgrund, mangels, bitte
  par, le, en, depuis, pour, car, a, au, suite, voir, avec, et, mais, du, de, faute, sans, apres, des
  por, el, en, desde, para, porque, con, y, pero, ver, a, al, debido, segun, tras, sin, a favor, del
  pela, pelo, em, para, por, com, e, mas, desde, ver, devido, apos, sem, no, na, a partir, pelos, pelas
  da, dal*, dall'*, il, in, nel*, per, perche, con, e, ma, vedi, a, dopo, causa, senza
  door, op, in, sinds, wegens, omdat, voor, met, en, maar, zie, vanwege, per, na, ten gunste, zonder, te
  przez, w, we, od, na, z, ze, dnia, po, ze wzgledu, bo, i, ale, zob*, patrz, dla, przed, bez, powodu, do
  в, на, от, с, из-за, по, после, см`;

/** Japanese and Chinese status words, separated by spaces. */
export const OBSOLETE_WORDS_CJK = String.raw`
  却下 廃止 非推奨 撤回 取り下げ 取下げ 不採用 不採択 不承認 無効 破棄 失効 置換 置き換え 置換え 使用停止 停止 無効化
  使われていない 使用されていません 使用されていない 使用しない 承認され(?:ず|ませんでした|なかった) 不要 旧 失敗 削除 解除
  引退 打ち切り 差し替え 旧版 否決 中止 廃案 取り消し 取消 見送り 棄却 終了 陳腐化 期限切れ 古い アーカイブ 拒绝 拒絕 否决
  否決 废弃 廢棄 弃用 棄用 过时 過時 过期 過期 撤回 撤销 撤銷 取消 作废 作廢 失效 无效 無效 废止 廢止 淘汰 停用 放弃
  放棄 下线 驳回 駁回 归档 歸檔 废除 不再\S+ 未采纳 未採納 未通过 未通過 不采纳 不通过 未被采纳 不适用 不推荐(?:使用)?
  终止 移除 停止使用 不采用 不採用 未批准 不批准 未获批准 未获通过 废除 关闭 無效 已死 失敗 失败 不用`;

export const POSTPONED_WORDS_CJK = '保留 搁置 擱置 暂缓';

export const PROPOSED_WORDS_CJK = String.raw`${POSTPONED_WORDS_CJK}
  未承認 未決定 未决定 未確定 未定 承認待ち 確認待ち 待ち 作成 作業 準備 調整 継続審議 仮 案 素案 未完 提案 検討 草案
  ドラフト 下書き 原案 レビュー 議論 審議 協議 たたき台 予定 待\S+ 进行 進行 草拟 初稿 未决 未定稿 暂定 提议 提議
  草稿 讨论 討論 待定 待讨论 待討論 待批准 待审核 待审批 待审 待审议 待确认 待决定 评审 評審 审核 審核 审议 审查 尚未\S+
  还未\S+ 征求意见 徵求意見 拟议 计划 起草 考虑`;

export const CURRENT_WORDS_CJK = `
  承認 採用 採択 決定 有効 合意 受理 実装 確定 可決 接受 采纳 採納 通过 通過 批准 生效 有效 决定 確認 确认 实施 實施
  执行 采用 現行 现行 运行 運用 適用 使用 定稿 施行 稼働`;
