/**
 * Recognizes the words of technical prose, such as `mTLS+OAuth2`, `SigV4-based` and `findUserById`. They switch between
 * cases and digits as often as a secret does, and they appear right beside words such as "token". A text counts only if
 * all of it can be read as standards and plain words, so a secret can't hide behind one.
 */

import { isPronounceable, isTechnicalTerm } from './technical-name';

const MAX_LENGTH = 80;

/** Standards and products that are written with a version or a size, or in mixed case. */
const STANDARDS = String.raw`
  m?d?TLS SSL OAuth OIDC OpenID(?:4V[CP]I?)? OID4V[CP]I? SAML SCIM LDAPS? NTLM FIDO CTAP U2F WebAuthn DPoP PKCE PKCS
  JW[TSEK]s? PASETO [TH]OTP [2M]FA Auth[NZ0] SigV[24]a? IMDS SHA HMAC HKDF PBKDF Argon2(?:id|i|d)? [bs]crypt BLAKE[23][bs]?
  MD5 CRC AES GCM CBC RSA OAEP ECDSA ECDHE? EdDSA X?ChaCha X?Salsa Poly1305 (?:Ed|X|Curve)(?:25519|448) secp\d{3}[kr]1
  [HREP]?S(?:256|384|512) A(?:128|192|256)(?:GCM|CBC|KW) P-?(?:256|384|521) X\.?509 ML-KEM Base(?:32|58|62|64)(?:url)? UTF UUID
  HTTPS? IPv[46] [gt]RPC GraphQL (?:My|No|Postgre)SQL (?:i|mac|iPad)OS IdPs? IoT [SPI]aaS eBPF eIDAS K[38]s EC2 S3 Route53
  B2[BC] M2M P2P S2S A2A E2EE? i18n l10n (?:Log|SLF|Neo|Chain|Resilience|Bucket)4j APIs? URLs? RFC ADR ISO SOC FIPS CVE
  v\d(?:alpha|beta)\d`;
const STANDARD = new RegExp(
  `(?:${STANDARDS.trim().split(/\s+/).join('|')})(?:[-_/]?v?\\d{1,4}(?:\\.\\d{1,2}){0,2})?(?!\\d)`,
  'iy',
);
const SHORT_WORDS = /^(?:as|at|by|db|id|if|in|is|js|md|of|on|or|py|to|ts|up|rs|go)$/i;
const WORD = /[A-Z]?[a-z]{1,14}(?![a-z])|[A-Z]{2,6}(?![a-z])/y;
const VERSION = /[vV]\d{1,2}(?!\d)|@\d{1,2}(?:\.(?:\d{1,2}|x)){1,2}/y;
const NUMBER = /\d{1,3}(?!\d)/y;
const SEPARATOR = /[-_./+*]+|^@|\?$/y;
/** Matches a camel-case name of three or more parts, such as `uploadToolV2` or `createS3Bucket`. */
const VERSIONED_NAME = /^[A-Za-z][a-z]{2,}(?:[A-Z][a-z]{2,}|V\d|S3|K8s){2,}\.?$/;
/** Matches a name from code, such as `getToken`, `userById` or `@Inject`. */
const CODE_NAME =
  /^[@*]*(?:\w+\.)?(?:get|set|is|has|can|to|on|use|find|load|read|add|new|sign|log|check|parse|create|verify)[A-Z]|[a-z]{3}By[A-Z]|^@[A-Z]/;

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0];
}

interface Piece {
  readonly kind: 'standard' | 'product' | 'plain';
  readonly text: string;
}

/** Reads the standard, product, word, version or separator at an offset. Returns undefined for anything else. */
function readPiece(text: string, offset: number): Piece | undefined {
  const [standard = '', word = ''] = [STANDARD, WORD].map((pattern) => matchAt(pattern, text, offset));
  // A standard doesn't count as the start of a longer word, as `SHA` is in "shared".
  if (standard !== '' && standard.length >= word.length && !/[a-z]/.test(text.charAt(offset + standard.length)))
    return { kind: 'standard', text: standard };
  if (word.length > 2 && isTechnicalTerm(word))
    return { kind: 'product', text: word + (matchAt(NUMBER, text, offset + word.length) ?? '') };

  // Random text is full of short runs of capitals, so an unknown acronym must stand alone.
  const isAlone = !/[a-z\d]/i.test(text.charAt(offset - 1) + text.charAt(offset + word.length));
  const isWord = /^[A-Z]+$/.test(word) ? isAlone : word.length > 2 && isPronounceable(word);
  if (isWord || SHORT_WORDS.test(word)) return { kind: 'plain', text: word };

  const [version, separator] = [VERSION, SEPARATOR].map((pattern) => matchAt(pattern, text, offset));
  if (version !== undefined) return { kind: 'product', text: version };
  return separator === undefined ? undefined : { kind: 'plain', text: separator };
}

/** Splits a text into pieces. Returns none if the text is too long, or if any part of it can't be read. */
function readPieces(text: string): readonly Piece[] {
  const pieces: Piece[] = [];
  for (let offset = 0; offset < text.length && text.length <= MAX_LENGTH;) {
    const piece = readPiece(text, offset);
    if (piece === undefined) return [];
    pieces.push(piece);
    offset += piece.text.length;
  }
  return pieces;
}

/** A link to a commit, or to a file in one. */
const CODE_LINK = /^\/\/[\w./-]{1,120}\/(?:blob|tree|commit)\/[\da-f]{7,40}(?:\/[\w./-]{0,120})?(?:#L\d+(?:-L\d+)?)?$/;

/**
 * Whether a text that looks random is really made of technical terms, so that the secret scanner can ignore it.
 * @param mayBePassword if true, products' names don't count, because people make passwords such as `Redis7-Kafka3`
 */
export function isTechnicalProse(text: string, mayBePassword: boolean): boolean {
  const pieces = readPieces(text);
  const kinds = new Set(pieces.map(({ kind }) => kind));
  if (kinds.size === 0) return CODE_LINK.test(text);
  if (kinds.has('product') && mayBePassword) return false;
  if (CODE_NAME.test(text) || !kinds.has('plain')) return true;

  // Random letters and digits can pass for a few words around a term as short as `S3` or `V4`. So the term must be
  // longer than that, or the text must have a separator.
  const isConvincingTerm = ({ kind, text: term }: Piece): boolean =>
    kind !== 'plain' && (term.length > 4 || /\w[-_./+@]\w/.test(text));
  return pieces.some(isConvincingTerm) || VERSIONED_NAME.test(text);
}

/** Whether the text after a label such as "Password:" only names a method, as `Argon2id` and `SHA256-hashed` do. */
export function isMethodName(text: string): boolean {
  const pieces = readPieces(text.replace(/-(?:[a-z]{3,10}ed|bound|only|style|compatible)\.?$/, ''));
  // `Api2024` and `sha12345` could be passwords.
  const isMethod = ({ kind, text: name }: Piece): boolean =>
    kind === 'standard' && !/(?:19\d|20[0-3])\d|123/.test(name);
  return pieces.some(isMethod) && pieces.every((piece) => isMethod(piece) || /^[\W_]+$/.test(piece.text));
}
