import assert from 'node:assert/strict';
import { findSecret } from '../../../../../core/model/protocol/secret-scanner';
import { isTechnicalName } from '../../../../../core/model/protocol/technical-name';
import { seeded } from '../../../../support/simulated-disk';

const NAMES = `ubuntu22-cuda12-py311-torch2-x86-64 python311-django42-pg15-redis7-arm64 rhel9-jdk17-tomcat10-x86-64
  node20-go122-rust177-ruby33-swift5 acme-ubuntu22-cuda12-py311-x86-64 shop-api-v2-node20-pg16-eu1-az3
  ios17-xcode15-swift5-arm64-v2 h264-aac2-1080p60-yuv420p-v3 centos7-frobnix2-gcc11-cuda11-trt8`.split(/\s+/);

const WORDS = `acorn bison cabin delta eagle fable gecko hotel igloo jelly kiosk lemon maple noon otter plum quilt radio
  salsa tiger umpire vest wagon yodel zebra elk owl fox cup jam ink sky`.split(/\s+/);
const LETTERS = 'abcdefghijklmnopqrstuvwxyz';
const DIGITS = '0123456789';
const ALPHABETS = [LETTERS + DIGITS, LETTERS.toUpperCase() + DIGITS, `${LETTERS}${LETTERS.toUpperCase()}${DIGITS}-_`];
const PREFIXES = ['', 'acme_', 'acme_live_', 'aws-', 'dev_v2_', 'k8s-eu1-pg16-', 'ubuntu22-x86-64-'];

/** Generates a random token, a license key, groups that are shaped like a name, and a passphrase. */
function generateSecrets(seed: number): readonly string[] {
  const random = seeded(seed);
  const between = (min: number, max: number): number => min + Math.floor(random() * (max - min + 1));
  const pick = (items: ArrayLike<string>): string => items[between(0, items.length - 1)] ?? '';
  const repeat = (count: number, create: () => string, separator = ''): string =>
    Array.from({ length: count }, create).join(separator);
  const text = (alphabet: string, min: number, max: number): string => repeat(between(min, max), () => pick(alphabet));
  const alphabet = pick(ALPHABETS);
  const separator = pick('-_.');
  return [
    text(alphabet, 16, 40),
    repeat(between(4, 6), () => text(alphabet, 4, 5), separator),
    repeat(between(4, 6), () => text(LETTERS, 2, 5) + text(DIGITS, 1, 3), separator),
    repeat(between(3, 6), () => pick(WORDS) + text(DIGITS, 1, 2), separator),
  ].map((secret) => pick(PREFIXES) + secret);
}

describe('names made of technical terms and version numbers', () => {
  it('are not secrets', () => {
    for (const name of NAMES) assert.equal(findSecret(`Build on ${name} from now on.`), undefined, name);
  });

  it('are still secrets where the line mentions a secret', () => {
    for (const before of ['password: ', 'api_key = ', 'The staging passphrase, for now, is '])
      assert.ok(findSecret(`${before}ubuntu22-cuda12-py311-torch2-x86-64`), before);
  });

  it('are told apart from a passphrase of the same shape', () => {
    for (const secret of ['maple22-elk12-jam31-plum2-fox86-owl4', 'k8s-eu1-pg16-maple7-elk3-plum9'])
      assert.equal(findSecret(`Use ${secret} on staging.`)?.kind, 'an access token', secret);
  });

  it('are not confused with generated tokens and passphrases, even after a technical prefix', () => {
    for (let seed = 0; seed < 2_000; seed++)
      for (const secret of generateSecrets(seed)) assert.equal(isTechnicalName(secret), false, secret);
  });
});
