/**
 * Detects secrets in text. Patterns for well-known services match only the start of a secret, so they also find
 * truncated secrets. Each pattern has a maximum match length, so the scan runs in linear time.
 */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { PublishedEntry } from '../entry/entry';
import { removeAllInvisible } from '../entry/untrusted-text';
import { LINK_SECRET } from './browser-sign-in';
import { findLogins } from './connection-strings';
import { blankImageData, isJqFilter, isKeyName, isPlaceholder, isSecretVariable, isTypedId } from './example-values';
import { isAnchor, isLabeledId, isNameTemplate, isPodName, isResourceName } from './generated-names';
import { INVITATION_CODE } from './invitation';
import { isHarmlessLinkPart, isInGoogleDocumentLink } from './link-values';
import { type Candidate, findCandidates } from './secret-candidates';
import { isTechnicalName } from './technical-name';
import { isMethodName, isTechnicalProse } from './technical-prose';
import { parseToken, TOKEN_LENGTH } from './token';

/**
 * Requires a prefix to start a word, because some prefixes also occur at the end of ordinary words, such as `sk-` in
 * `task-…`.
 */
const WORD_START = '(?<![A-Za-z0-9])';

/** Known secret formats. Each `kind` starts with "a" or "an" so that it can be inserted into messages. */
const SECRET_FORMATS = [
  { kind: 'an AWS access key', pattern: '(?<![A-Z0-9])(?:A3T[A-Z0-9]|AKIA|ASIA|ABIA|ACCA)[A-Z0-9]{16}' },
  { kind: 'an AWS access key', pattern: 'ABSK[A-Za-z0-9+/]{40}' },
  { kind: 'a GitHub token', pattern: 'gh[pousr]_[A-Za-z0-9]{30}|github_pat_\\w{30}' },
  {
    kind: 'a GitLab token',
    pattern: 'gl(?:pat|ptt|dt|rt|rtr|cbt|soat|oas|imt|agent|ft|ffct|wt)-[\\w-]{20}|GR1348941[\\w-]{20}',
  },
  { kind: 'a Slack token', pattern: 'xox[a-z](?:\\.xox[a-z])?-\\d[\\w-]{10}|xapp-\\d-[\\w-]{10}' },
  { kind: 'a Slack webhook', pattern: 'hooks\\.slack\\.com/[a-z]{4,10}/[\\w/+-]{20}' },
  { kind: 'a Discord webhook', pattern: 'discord(?:app)?\\.com/api/webhooks/\\d{5,20}/[\\w-]{20}' },
  { kind: 'a Discord token', pattern: `${WORD_START}[MNO][\\w-]{23,25}\\.[\\w-]{6}\\.[\\w-]{27}` },
  { kind: 'a Teams webhook', pattern: 'webhook\\.office\\.com/webhookb2/[\\w-]{20}' },
  { kind: 'a Mattermost webhook', pattern: '/hooks/(?![a-z]{26})[a-z\\d]{26}(?![\\w-])' },
  { kind: 'a Rocket.Chat webhook', pattern: '/hooks/[A-Za-z\\d]{17,24}/[A-Za-z\\d]{40}' },
  { kind: 'a Stripe key', pattern: `${WORD_START}[rs]k_(?:live|test|prod)_[A-Za-z0-9]{10}|whsec_[A-Za-z0-9+/]{20}` },
  { kind: 'a Google API key', pattern: 'AIza[\\w-]{30}' },
  { kind: 'a Google secret', pattern: `GOCSPX-[\\w-]{20}|${WORD_START}ya29\\.[\\w-]{20}|${WORD_START}1//0[\\w-]{30}` },
  { kind: 'an npm token', pattern: 'npm_[A-Za-z0-9]{30}' },
  { kind: 'a PyPI token', pattern: 'pypi-(?![a-z\\d-]{30})[\\w-]{30}' },
  { kind: 'an Anthropic key', pattern: 'sk-ant-[\\w-]{20}' },
  {
    kind: 'an OpenAI key',
    pattern: `${WORD_START}sk-(?:proj|svcacct|admin|None)-[\\w-]{20}|${WORD_START}sk-[A-Za-z0-9]{20}`,
  },
  { kind: 'a SendGrid key', pattern: `${WORD_START}SG\\.[\\w-]{16,32}\\.[\\w-]{16}` },
  { kind: 'a Twilio key', pattern: `${WORD_START}SK[0-9a-f]{32}` },
  { kind: 'a Mailgun key', pattern: `${WORD_START}key-[0-9a-f]{32}` },
  { kind: 'a Mailchimp key', pattern: `${WORD_START}[0-9a-f]{32}-us\\d` },
  { kind: 'a DigitalOcean token', pattern: 'do[opr]_v1_[0-9a-f]{40}' },
  { kind: 'a Shopify token', pattern: 'shp(?:at|ca|pa|ss|tka)_[0-9a-fA-F]{30}' },
  { kind: 'a Databricks token', pattern: `${WORD_START}dapi[0-9a-f]{32}` },
  { kind: 'a HashiCorp token', pattern: `${WORD_START}hv[sbr]\\.[\\w-]{20}|\\.atlasv1\\.[\\w-]{30}` },
  { kind: 'an Azure secret', pattern: '(?<![\\w.~-])[\\w.~]{3}\\dQ~[\\w.~-]{31,34}(?![\\w.~-])' },
  { kind: 'an age key', pattern: 'AGE-SECRET-KEY-1[0-9A-Z]{30}' },
  { kind: 'a JSON Web Token', pattern: '(?<![\\w-])eyJ[\\w-]{8,}\\.[\\w-]*\\.[\\w-]{8}' },
  {
    kind: 'an access token',
    pattern: `${WORD_START}(?:(?:rubygems|pul|sbp|sntryu|PMAK|NRAK|sgp(?:_local)?)[_-][0-9A-Za-z]{24}|ATATT3[\\w-]{20}|pat[A-Za-z0-9]{14}\\.[0-9a-f]{20}|LTAI[A-Za-z0-9]{20}|AKCp[A-Za-z0-9]{50}|cio[A-Za-z0-9]{32}(?![A-Za-z0-9])|dt0c01\\.[A-Z0-9]{20}|EAA[A-Z][\\w-]{30}|sk\\.eyJ[\\w-]{20}|oy2[a-z0-9]{43})`,
  },
];

const ANY_FORMAT = new RegExp(SECRET_FORMATS.map(({ pattern }) => pattern).join('|'), 'g');
const FORMAT_MATCHERS = SECRET_FORMATS.map(({ kind, pattern }) => ({ kind, pattern: new RegExp(`^(?:${pattern})`) }));

/** Matches placeholder values such as `ghp_xxxxxxxx…` and `AKIAIOSFODNN7EXAMPLE`. */
const FILLER_PATTERN = /(.)\1{7}|EXAMPLE$|[_/-](?:your|YOUR)(?:[_/-]|api|key|token)/;

/** Returns the kind of secret if the text matches a known format. */
function matchKnownFormat(text: string): string | undefined {
  const match = text.match(ANY_FORMAT)?.find((value) => !FILLER_PATTERN.test(value));
  return match === undefined ? undefined : FORMAT_MATCHERS.find(({ pattern }) => pattern.test(match))?.kind;
}

/** Matches the separator between a name and its value: `"name": "`, `**name**: `, `name => `, `<name>`, `name is: `. */
const ASSIGNMENT = String.raw`["'\`\])*_]{0,4}\s{0,4}(?::?=|=?>|:|\b(?:is|was):?)\s{0,4}["'\`(*[]{0,4}$`;
const PASSWORD_LABEL = new RegExp(`(?:passw(?:or)?d|passwort|passphrase|passcode|pass|pwd)${ASSIGNMENT}`, 'i');
/**
 * Matches names that suggest a secret. Excludes `arn:aws:secretsmanager:…:123456789012:secret:`, which is only a
 * reference to a secret.
 */
const SECRET_LABEL = new RegExp(
  `(?<!public[ _-]?|:\\d{12}:)(?:secret|token|credentials?|auth|authorization|key|sig)${ASSIGNMENT}|\\b(?:bearer|basic|token) $`,
  'i',
);
/** Matches `key:` or `key =` on its own, which may also label an entry of any map. */
const PLAIN_KEY_LABEL = new RegExp(`(?<![\\w-])key${ASSIGNMENT}`, 'i');
/** Matches the kinds of key that only look something up. */
const LOOKUP_KEY_LABEL = new RegExp(
  `(?<![a-z])(?:cache|idempotency|dedupe?|partition|sort|shard|foreign|row|object|lookup|lock|translation|sec-websocket|pub|public)[ _-]?key${ASSIGNMENT}`,
  'i',
);
const REQUEST_ID_END = String.raw`(?:${ASSIGNMENT}|\s["']?$)`;
/**
 * Matches a label such as `idempotency_token:`, whose value only tells one request from another. Names aren't reliable,
 * so the value must also be a UUID.
 */
const REQUEST_ID_LABEL = new RegExp(
  `(?:client[ _-]?request|idempoten(?:cy|ce|t)|dedup(?:e|lication)?|correlation)[ _-]?(?:token|key)${REQUEST_ID_END}`,
  'i',
);
/**
 * Labels such as `lock_token:`, which credentials have too. They mean a request's ID only if nothing before them
 * suggests a credential.
 */
const AMBIGUOUS_REQUEST_ID_LABELS = [
  new RegExp(`(?<![\\w-])(?:request|creation|change|lock)[_-]?token${ASSIGNMENT}`, 'i'),
  // Only as AWS spells it. Vault's `client_token` is a credential, and used to be a UUID.
  new RegExp(`(?:(?<![\\w-])[Cc]lientToken|[Aa]mzn-[Cc]lient-[Tt]oken|\\baws .* --client-token)${REQUEST_ID_END}`),
];
const CREDENTIAL_CONTEXT = /vault|auth|secret|passw|credential/i;
/** Matches a UUID, which may be followed by a sentence's period or by the next parameter's name. */
const UUID_VALUE = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?:\.|&[a-z_.]{1,30})?$/i;
/** Matches the name of a field that identifies something: `"id"`, `request_id`, `secretName`. */
const ID_LABEL = new RegExp(
  `(?:(?:^[\\s>]*|[_"'\`?&-])(?:id|uuid|kid|etag|name|ID|NAME)|[a-z](?:Id|ID|Name)|-Id|\\bnonce)${ASSIGNMENT}`,
);
/** Matches the parameters that identify a transaction or a party in a trace of SIP messages. */
const SIP_ID_LABEL = /(?:SIP\/2\.0\/|<sips?:).*;(?:branch|tag)=$/;
const ID_MENTION = /\b(?:ids?|identifiers?|ulids?|ksuids?|nanoids?)\b(?!.*\bkey\b)/i;
/** Matches the names of IDs that grant access, such as `session_id`. */
const SECRET_ID = /(?:sess(?:ion)?|secret|token)[ _-]?id/i;
/** Matches the text before an image's address, or before SVG in a data URL. A query's values are still checked. */
const IMAGE_START = /(?:!\[[^\]]*\]\(|<img [^<>]*src=["'])(?:https?:)?$|data:image\/svg\+xml[\w;=-]*,$/;
/** Matches a mention of a secret anywhere before the value on the same line. */
const SECRET_MENTION =
  /pass(?:w|phrase|code|\b)|pwd|secret|token|credential|(?:api|access|private|account)[ _-]?key|bearer|authorization|login| -u | --user /i;
const PASSWORD_MENTION = /pass(?:w|phrase|code|\b)|pwd| -u | --user /i;

/** Token shapes: a prefix followed by random characters, as in `acme_pat_7fK2…`, or random characters alone. */
const PREFIXED_TOKEN = /^[a-z][a-z0-9]{1,15}[_-][\w-]{20}/i;
const RANDOM_TOKEN = /^(?=.*\d)(?=.*[a-z])(?=.*[A-Z])[\w-]{30,60}$/;
const HEXADECIMAL = /^[0-9a-f-]+$|[_-][0-9a-f]{16,}$/i;
/** Hashes and IDs in URLs look as random as tokens, so they are excluded. */
const HASH_NAME = /^(?:sha-?\d|md5)/i;
const HASH_OR_URL_CONTEXT = /sha-?\d|md5|hash|digest|checksum|integrity|fingerprint|:\/\/\S*$/i;

const MANY_DIGITS = /^(?:[A-Za-z+]*\d){3}[A-Za-z0-9+/]{12,}$/;

/** Only this many leading characters of a value are examined. */
const MAX_EXAMINED_LENGTH = 256;
/** The number of characters before a value that are used as context. */
const MAX_CONTEXT_LENGTH = 64;

function getLinePrefix(fullText: string, offset: number): string {
  const precedingText = fullText.slice(Math.max(0, offset - MAX_CONTEXT_LENGTH), offset);
  return precedingText.slice(precedingText.lastIndexOf('\n') + 1);
}

/** Leaves out the parts of an address that follow a value: the host in `user:pass@host`, or the next parameter's name. */
function trimAddress(text: string, precedingText: string, nextCharacter: string): string {
  const value = nextCharacter === '=' ? text.replace(/[?&][a-z_]+$/, '') : text;
  return /(?:\/\/[\w.-]*|\buser(?:name)?):$/i.test(precedingText)
    ? value.replace(/@[\w.-]+(?:\/[a-z_]*\d?)?$/, '')
    : value;
}

/**
 * Whether a value was cut short, in the middle or at the end. Outside quotes, a final ellipsis may only end a sentence,
 * unless it cuts off a JWT.
 */
function isShortened({ text, offset }: Candidate, fullText: string): boolean {
  if (/^[\w-]{1,12}\.{3,4}[\w-]{1,12}$/.test(text)) return true;
  const end = offset + text.length;
  const ending = fullText.slice(end - 3, end + 2);
  return (text.startsWith('eyJ') ? /\.{3}|…/ : /(?:\.{3}|…)["'`]/).test(ending);
}

function namesRequestId(precedingText: string): boolean {
  if (REQUEST_ID_LABEL.test(precedingText)) return true;
  return (
    !CREDENTIAL_CONTEXT.test(precedingText) && AMBIGUOUS_REQUEST_ID_LABELS.some((label) => label.test(precedingText))
  );
}

/** Whether the text before a value says that it only identifies something. */
function isIdentifier(text: string, precedingText: string): boolean {
  if (IMAGE_START.test(precedingText)) return true;
  if (UUID_VALUE.test(text) && namesRequestId(precedingText)) return true;
  if (LOOKUP_KEY_LABEL.test(precedingText)) return !/secret|private/i.test(precedingText);
  if (PLAIN_KEY_LABEL.test(precedingText)) return !SECRET_MENTION.test(precedingText) && isKeyName(text);
  if (SIP_ID_LABEL.test(precedingText)) return true;
  // JSON inside a string has backslashes before its quotes.
  return ID_LABEL.test(precedingText.replaceAll('\\"', '"')) && !SECRET_ID.test(precedingText);
}

/** Whether a value is harmless although its line mentions a secret. A label such as "token:" overrules this. */
function isNameOrFilter({ text, offset }: Candidate, precedingText: string, fullText: string): boolean {
  return (
    isAnchor(text, precedingText) ||
    isJqFilter(text, precedingText) ||
    isSecretVariable(text) ||
    isNameTemplate(text, fullText.charAt(offset + text.length)) ||
    (isPodName(text) && !PASSWORD_MENTION.test(precedingText))
  );
}

/**
 * Returns the kind of secret if a value in no known format looks like one. The less the text before it suggests a
 * secret, the more random it has to look. The cases are, in order:
 * 1. after a label such as `password:`
 * 2. after a label such as `token:`
 * 3. later in a line that mentions a secret
 * 4. anywhere else, if it has the shape of a token
 * @param fullText the text that contains the value
 */
function classifyCandidate(candidate: Candidate, fullText: string): string | undefined {
  const { text, offset, transitionCount } = candidate;
  // Compute the number of character class transitions per character. The ratio is at least 0.4 for random text and at
  // most 0.2 for identifiers.
  const transitionRatio = transitionCount / (text.length - 1);
  if (transitionRatio < 0.08 || isInGoogleDocumentLink(text, offset, fullText)) return undefined;

  const leadingText = text.slice(0, MAX_EXAMINED_LENGTH);
  const precedingText = getLinePrefix(fullText, offset);
  const isExample = (): boolean =>
    isPlaceholder(trimAddress(leadingText, precedingText, fullText.charAt(offset + text.length)));
  if (PASSWORD_LABEL.test(precedingText)) {
    const isHost = text.startsWith('@') && /:<\w+>$/.test(precedingText);
    return isHost || isExample() || isMethodName(text) ? undefined : 'a password';
  }

  const isHarmless = (): boolean =>
    isExample() ||
    isShortened(candidate, fullText) ||
    isIdentifier(leadingText, precedingText) ||
    isHarmlessLinkPart(text, offset, fullText, (decoded) => findFirst(decoded) !== undefined);

  const looksRandom = transitionRatio >= 0.2 ? text.length >= 12 : MANY_DIGITS.test(leadingText);
  if (looksRandom && SECRET_LABEL.test(precedingText))
    return isHarmless() || isMethodName(text) ? undefined : 'a secret value';

  if (transitionCount < 3) return undefined;
  if (transitionRatio < 0.25 || HEXADECIMAL.test(leadingText) || isLabeledId(leadingText)) return undefined;
  if (isTechnicalProse(text, PASSWORD_MENTION.test(precedingText))) return undefined;
  if (SECRET_MENTION.test(precedingText))
    return isHarmless() || isNameOrFilter(candidate, precedingText, fullText) ? undefined : 'a secret value';

  const isToken = PREFIXED_TOKEN.test(leadingText) || (precedingText.trim() !== '' && RANDOM_TOKEN.test(text));
  if (!isToken || HASH_NAME.test(leadingText) || HASH_OR_URL_CONTEXT.test(precedingText)) return undefined;
  if (isHarmless() || isTypedId(text) || (ID_MENTION.test(precedingText) && !SECRET_ID.test(precedingText)))
    return undefined;
  // Nothing on the line suggests a secret. After a word such as "password", the same name could be a passphrase.
  const isName = isTechnicalName(text) || isResourceName(text) || isNameOrFilter(candidate, precedingText, fullText);
  return isName ? undefined : 'an access token';
}

// Scanning text before it is shared (docs/reference/protocol/entries.md#secrets). Clients scan before sending, and hubs
// scan before storing. The scan takes linear time. Results and errors include only the kind and line number, never the
// secret itself.

export interface FoundSecret {
  /** The kind of secret, starting with "a" or "an", such as `a GitHub token`. */
  readonly kind: string;
  /** The 1-based line number. */
  readonly line: number;
  /** Whether the secret grants access to a hub, in which case `--allow-secret` can't override the check. */
  readonly isCtxToken: boolean;
}

interface Finding {
  readonly kind: string;
  readonly offset: number;
  /** Where the matched text ends, on the same line. */
  readonly end: number;
}

const CTX_TOKEN_KIND = 'a ctx token';
const CTX_TOKEN_PREFIX = /ctx_/g;
const INVITATION_KIND = 'an invitation';
/** The address and checksum are ignored, because the invitation code alone is enough to join the hub. */
const INVITATION = new RegExp(`${INVITATION_CODE.source}|${LINK_SECRET.source}`, 'g');

/** `matchAll` copies its pattern for each call, which takes longer than searching a text that has no match. */
const findMatches = (text: string, pattern: RegExp): Iterable<RegExpExecArray> =>
  text.search(pattern) === -1 ? [] : text.matchAll(pattern);

function* findCtxTokens(text: string): Generator<Finding> {
  for (const { index: offset } of findMatches(text, CTX_TOKEN_PREFIX)) {
    const end = offset + TOKEN_LENGTH;
    if (parseToken(text.slice(offset, end)) !== undefined) yield { kind: CTX_TOKEN_KIND, offset, end };
  }
  for (const { index: offset, 0: code } of findMatches(text, INVITATION))
    yield { kind: INVITATION_KIND, offset, end: offset + code.length };
}

/** Matches a private key. Key data must follow the header, because documentation often mentions the header alone. */
const PRIVATE_KEY =
  /Private-Lines: \d{1,3}[\s>]{1,12}[\w+/]{16}|---- ?BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY(?: BLOCK)? ?-----?[\s"'\\+,>|]{0,40}(?:[A-Z][\w-]{1,40}: (?:[^\n]{0,100}\n[\s>]{0,24}|\S{1,100}\s{1,20})){0,4}[\w+/\\]{16}/g;

function* findPrivateKeys(text: string): Generator<Finding> {
  for (const { index: offset, 0: key } of findMatches(text, PRIVATE_KEY)) {
    const [firstLine = ''] = key.split('\n', 1);
    yield { kind: 'a private key', offset, end: offset + firstLine.length };
  }
}

function* findUrlPasswords(text: string): Generator<Finding> {
  for (const login of findLogins(text)) yield { kind: 'a URL with a password', ...login };
}

function* findSecretValues(text: string): Generator<Finding> {
  for (const candidate of findCandidates(text)) {
    const kind = matchKnownFormat(candidate.text) ?? classifyCandidate(candidate, text);
    if (kind !== undefined) yield { kind, offset: candidate.offset, end: candidate.offset + candidate.text.length };
  }
}

/** Yields the findings of every check, the most certain kinds first. A later check may find the same secret again. */
function* runChecks(text: string): Generator<Finding> {
  yield* findCtxTokens(text);
  yield* findPrivateKeys(text);
  yield* findUrlPasswords(text);
  yield* findSecretValues(blankImageData(text));
}

function findFirst(text: string): Finding | undefined {
  const [first] = runChecks(text);
  return first;
}

const toFoundSecret = (kind: string, line: number): FoundSecret => ({
  kind,
  line,
  isCtxToken: kind === CTX_TOKEN_KIND || kind === INVITATION_KIND,
});

/**
 * Decodes the entities for `'`, `=` and a backtick. Mustache and Handlebars write them into generated pages, where they
 * make the word before them look random.
 */
const decodePunctuation = (text: string): string =>
  text.replaceAll(/&#x(27|3D|60);/gi, (_entity, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

function scanForFirst(source: string): FoundSecret | undefined {
  const text = decodePunctuation(source);
  const finding = findFirst(text);
  return finding && toFoundSecret(finding.kind, text.slice(0, finding.offset).split('\n').length);
}

function scanForAll(source: string): FoundSecret[] {
  const text = decodePunctuation(source);
  const isReported = new Uint8Array(text.length);
  const findings: Finding[] = [];
  for (const finding of runChecks(text)) {
    if (isReported.subarray(finding.offset, finding.end).includes(1)) continue;
    isReported.fill(1, finding.offset, finding.end);
    findings.push(finding);
  }
  findings.sort((a, b) => a.offset - b.offset);

  let line = 1;
  let lineEnd = text.indexOf('\n');
  return findings.map(({ kind, offset }) => {
    while (lineEnd !== -1 && lineEnd < offset) {
      line++;
      lineEnd = text.indexOf('\n', lineEnd + 1);
    }
    return toFoundSecret(kind, line);
  });
}

/** Returns one secret found in the text, preferring a secret that can't be shared even with `--allow-secret`. */
export function findSecret(text: string): FoundSecret | undefined {
  const visibleText = removeAllInvisible(text);
  // A token that contains invisible characters is still a leak, because those characters are trivial to remove.
  return (visibleText === text ? undefined : scanForFirst(visibleText)) ?? scanForFirst(text);
}

/** Returns every secret in the text, in the text's order. The list is empty exactly if `findSecret` finds none. */
export function findSecrets(text: string): FoundSecret[] {
  const visibleText = removeAllInvisible(text);
  const secrets = scanForAll(visibleText);
  if (visibleText === text) return secrets;
  // An invisible character may also be all that separates a secret from the word before it.
  const lines = new Set(secrets.map(({ line }) => line));
  const others = scanForAll(text).filter(({ line }) => !lines.has(line));
  return [...secrets, ...others].sort((a, b) => a.line - b.line);
}

/** The most line numbers that one message lists. */
const MAX_LISTED_LINES = 500;

/** For example, "line 3" or "lines 3, 7 and 12". */
export function formatLineNumbers(lines: readonly number[]): string {
  const sorted = [...new Set(lines)].sort((a, b) => a - b);
  const listed = sorted.slice(0, MAX_LISTED_LINES).map(String);
  const last = sorted.length > listed.length ? `${sorted.length - listed.length} more` : listed.pop();
  return listed.length === 0 ? `line ${last}` : `lines ${listed.join(', ')} and ${last}`;
}

/** Lists every secret, so that a user who allows one has seen them all. For example, "a GitHub token on lines 3 and 7". */
export const describeSecrets = (secrets: readonly FoundSecret[]): string =>
  [...Map.groupBy(secrets, ({ kind }) => kind)]
    .map(([kind, group]) => `${kind} on ${formatLineNumbers(group.map(({ line }) => line))}`)
    .join(', and ');

/** Hides a title that contains a secret, because messages end up in terminals and CI logs. */
export const hideSecretTitle = (title: string): string =>
  findSecret(title) === undefined ? title : '(a title that contains a secret)';

/** An entry's text in its file, and the line where that starts. */
export interface TextPlace {
  readonly file: string;
  readonly line: number;
  readonly text: string;
  /** Set if the entry is a copy of this file's text, so that an edit here takes another import. */
  readonly isImportSource?: boolean;
}

/**
 * Blanks out the secrets in a file that belong to other entries. Every line keeps its number.
 * @returns undefined unless the file has all of this entry's secrets
 */
export function maskOtherSecrets(fileText: string, content: string): string | undefined {
  const values = new Set(runChecks(content).map(({ offset, end }) => content.slice(offset, end)));
  if (values.size === 0 || !values.values().every((value) => fileText.includes(value))) return undefined;

  const characters = fileText.split('');
  for (const { offset, end } of runChecks(fileText)) {
    if (!values.has(fileText.slice(offset, end))) characters.fill(' ', offset, end);
  }
  return characters.join('');
}

/**
 * Lists an entry's secrets with the line numbers of its file, unless the file lacks one of them.
 * @returns as `source` what the lines belong to
 */
export function locateSecrets(content: string, place?: TextPlace): { secrets: FoundSecret[]; source: string } {
  const secrets = findSecrets(content);
  const inFile = findSecrets(place?.text ?? '');
  const isInFile = secrets.every(({ kind }) => inFile.some((secret) => secret.kind === kind));
  if (place === undefined || !isInFile) return { secrets, source: 'the entry' };
  return { secrets: inFile.map((secret) => ({ ...secret, line: place.line + secret.line - 1 })), source: place.file };
}

/**
 * Checks an entry before it is sent, and before a hub stores it.
 * @returns the secret, if one was found and the user allowed it
 * @throws HubError `secret_found`
 */
export function checkForSecrets(
  entry: Pick<PublishedEntry, 'content' | 'allow_secret'>,
  place?: TextPlace,
): FoundSecret | undefined {
  const secret = findSecret(entry.content);
  if (secret === undefined || (entry.allow_secret === true && !secret.isCtxToken)) return secret;

  const { secrets, source } = locateSecrets(entry.content, place);
  const { line } = secrets.find(({ kind }) => kind === secret.kind) ?? secrets[0] ?? secret;
  const messagePrefix = `Line ${line} of ${source} contains`;
  const isImported = place?.isImportSource === true && source === place.file;
  const importAdvice = isImported ? shellCommand`, and run: ctx import ${source}` : '';
  if (secret.isCtxToken) {
    throw new HubError(
      'secret_found',
      `${messagePrefix} ${secret.kind}, which grants access to a hub and can never be shared. Remove it${importAdvice}.`,
    );
  }
  if (secrets.length > 1) {
    throw new HubError(
      'secret_found',
      `The entry contains what looks like ${describeSecrets(secrets)} of ${source}, so it was not shared. Remove them${importAdvice}. If none is a secret, share the entry with --allow-secret.`,
    );
  }
  const advice = `Remove it${importAdvice}. If it is not a secret, share the entry with --allow-secret.`;
  throw new HubError(
    'secret_found',
    `${messagePrefix} what looks like ${secret.kind}, so it was not shared. ${advice}`,
  );
}

/**
 * Checks a mark's reason for secrets. Its writer can't retract it, and it is visible to everyone who can read the entry.
 * @throws HubError `secret_found`
 */
export function checkReason(reason: string): void {
  const secret = findSecret(reason);
  if (secret === undefined) return;
  throw new HubError(
    'secret_found',
    `The reason contains what looks like ${secret.kind}, which other users would see. Nothing was marked. Remove it and try again.`,
  );
}
