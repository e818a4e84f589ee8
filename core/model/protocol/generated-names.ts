/**
 * Keeps the secret scanner from reporting names that programs generate, such as the Kubernetes pod
 * `billing-worker-6d9f7c8b54-x2k4q`. Such a name looks random, but it has only ordinary words, and a part that is
 * either of a standard form (such as a UUID) or too short to be a secret.
 */

/** A UUID, a ULID or a commit's hash. */
const STANDARD_ID =
  /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<![a-z\d])(?:01[\da-hjkmnp-tv-z]{24}|[\da-f]{40})(?![a-z\d])/gi;
/** Matches `order`, `orderItems`, `HTTP` or `base64url`, with any digits after it. Digits alone match too. */
const PLAIN_WORD =
  /^(?:[A-Z]?[a-z]{2,}(?:[A-Z][a-z]{2,}){0,4}|[A-Z]{1,12}|[a-z]|[a-z]{3,12}\d{1,4}[a-z]{2,12})?\d{0,14}$/;
/** Matches a word that marks the ID beside it as a key, because some services issue keys such as `sdk-<uuid>`. */
const KEY_WORD = /^(?:[prs]k|api|sdk|mob|pat|auth|sess(?:ion)?)$|key|token|secret|pass|pwd|cred/i;
/** A name may have this many characters that aren't words, in abbreviations such as `eu1a`. */
const MAX_ABBREVIATED_LENGTH = 8;
const ABBREVIATION = /^[a-z\d]{1,4}$/i;

/** Whether the parts of a name are all ordinary words, except for a few short abbreviations. */
function areWords(parts: readonly string[]): boolean {
  const nonWords = parts.filter((part) => !PLAIN_WORD.test(part));
  return nonWords.every((part) => ABBREVIATION.test(part)) && nonWords.join('').length <= MAX_ABBREVIATED_LENGTH;
}

/** Whether a value is an ID with ordinary words around it, such as `order-<uuid>`, but not `api-key-<uuid>`. */
export function isLabeledId(text: string): boolean {
  const label = text.replaceAll(STANDARD_ID, '-');
  const hasId = label !== text;
  const words = label.split(/[-_./#*!?]/);
  return hasId && areWords(words) && !words.some((word) => KEY_WORD.test(word));
}

/** Whether a path or a search has only words, numbers and IDs, as `orders/<uuid>/items` does. */
export function isReadableName(text: string): boolean {
  const wordsBetweenIds = text.split(STANDARD_ID).map((label) => label.match(/[a-z\d]+/gi) ?? []);
  // An ID right after a word such as "token" may be a secret.
  const hasKey = wordsBetweenIds.slice(0, -1).some((words) => KEY_WORD.test(words.at(-1) ?? ''));
  const words = wordsBetweenIds.flat();
  // The pieces of a short password such as `xK9-pQ2` could pass for abbreviations. Their mixed case gives them away.
  const hasMixedCase = words.some((word) => !PLAIN_WORD.test(word) && /[a-z]/.test(word) && /[A-Z]/.test(word));
  return !hasKey && !hasMixedCase && areWords(words);
}

/** Matches the end of a pod's name, such as `-6d9f7c8b54-x2k4q`. Kubernetes leaves out vowels and some digits. */
const POD_SUFFIX = /-[bcdfghj-np-tv-xz24-9]{8,10}-[bcdfghj-np-tv-xz24-9]{5}\.?$/;
/** Matches a short hash at the end of a name, such as `-3f9a1c7e` or `-3f9a1c7e-x2k4`. */
const HASH_SUFFIX = /-[\da-f]{6,10}(?:-[\da-z]{4,6})?\.?$/;
/** As listed in `/dev/disk/by-id`: the bus, the model and the serial number. */
const DISK_NAME = /^(?:ata|scsi|nvme|usb)-[A-Za-z\d]{2,12}(?:[_-][A-Z\d]{1,20}){2,6}(?:-part\d)?$/;

/** The words before a suffix, or undefined unless the text has the suffix and is in lowercase. */
function readWordsBefore(suffix: RegExp, text: string): readonly string[] | undefined {
  const name = text.replace(suffix, '');
  const hasSuffix = name !== text;
  if (!hasSuffix || name !== name.toLowerCase()) return undefined;

  const words = name.split(/[-./]/);
  return areWords(words) ? words : undefined;
}

/** Such as `billing-worker-6d9f7c8b54-x2k4q`. */
export const isPodName = (text: string): boolean => readWordsBefore(POD_SUFFIX, text) !== undefined;

/** Whether a value names a disk, or is words and a short hash, such as `cart-empty-title-3f9a1c7e`. */
export function isResourceName(text: string): boolean {
  const words = readWordsBefore(HASH_SUFFIX, text);
  if (words === undefined) return DISK_NAME.test(text);
  return !words.some((word) => KEY_WORD.test(word));
}

/** Whether a value only starts a name that a placeholder completes, such as `s123t01-app-<env>`. */
export const isNameTemplate = (text: string, nextCharacter: string): boolean =>
  /[<{]/.test(nextCharacter) && /^(?:[a-z\d]{1,8}-){2,4}\$?$/.test(text);

/** Matches what precedes an anchor's name: `](#`, `{#`, `href="#` or `<a id="`. */
const ANCHOR_START = /(?:\]\(|\{|\bhref=["'])#$|(?:<(?:a|h\d|span|div)|") (?:id|name)=["']$/;
/** Matches one word of an anchor. Some generators write an accented letter as its bytes: "clés" is `cl-c3-a9s`. */
const ANCHOR_WORD = /^(?:[a-z\d]{0,4}|(?:[\da-f]{2})?[a-z]{1,20}\d{0,4}|[a-z]{3,12}\d{1,4}[a-z]{2,12})$/;

/** Whether a value is an anchor that was made from a heading. */
export function isAnchor(text: string, precedingText: string): boolean {
  const name = text.replace(/^#/, '');
  const textBeforeName = text.startsWith('#') ? `${precedingText}#` : precedingText;
  return ANCHOR_START.test(textBeforeName) && name.split(/[-_.]/).every((word) => ANCHOR_WORD.test(word));
}
