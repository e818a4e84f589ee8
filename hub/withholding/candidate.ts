/**
 * The input of the gate (`gate.ts`). A "candidate" is something that is about to be published without a person
 * reviewing it. Its publisher only collects these facts about it, and draws no conclusion from them.
 */

import type { GuideHold } from '../state/guide-holds';
import type { Finding, SourceText } from './scan-text';
import type { PageBlobs } from './withheld-images';

/** Every way in which something that would be held back may go out all the same. */
export interface Exemptions {
  /** Whether an operator has released what a key stands for. */
  readonly isReleased?: (key: string) => boolean;
  /** Readers have this text, if only as a draft, so its author has allowed its secrets. */
  readonly hasSharedSecrets?: boolean;
  /** Readers have this text in a version that isn't a draft, so it was released or never withheld. */
  readonly hasPublishedText?: boolean;
  /** Its sender decides whether to allow a secret. One is only listed, if something else holds the text back. */
  readonly leavesSecretsToSender?: boolean;
  /** An adoption report, whose lines ctx writes, and writes again in the next report. */
  readonly isAdoptionReport?: boolean;
  /** The hub has this version, and answers it as a duplicate, which restores nothing. */
  readonly isDuplicate?: boolean;
  /** A hide covers this version, so the hub stores it for no reader. Only erased text and secrets hold it back. */
  readonly staysHidden?: boolean;
  /** Whether a published guide had a line already when it was withheld elsewhere. See `kept-lines.ts`. */
  readonly keepsLine?: (line: string) => boolean;
  /** Picks a guide's findings that a stored key of another form releases. See `hub/stored-forms/guide-releases.ts`. */
  readonly listFormerlyReleased?: ((findings: readonly Finding[]) => readonly Finding[]) | undefined;
}

/** A version of an entry in the hub's log. */
export interface PastVersion {
  readonly id: string;
  readonly isWithheld: boolean;
  /** Empty or missing unless it is hidden, and not erased. */
  readonly hiddenContent?: string | undefined;
}

/** An entry, a record (ADR) or a rule in a mirrored commit. */
export interface MirroredEntry {
  readonly kind: 'mirrored entry';
  readonly source: SourceText;
  /** Its last version that isn't a draft, under its present ID or one from before a rename. */
  readonly previous: PastVersion | undefined;
  /** The key of the entry, if a hide covers it. Only unhiding it ends that. */
  readonly hiddenAs?: string | undefined;
  /** Its text in the other forms that a hub may have stored. */
  readonly formerTexts: readonly string[];
  readonly record?:
    | {
        /** Its newest version, which may be a draft. */
        readonly newest: PastVersion | undefined;
        /** See `hashSource`. */
        readonly sourceHash?: string | undefined;
        /** Lists its parts as `createLegacyLayout` takes it apart, except those that readers have. */
        readonly listLegacyTexts: () => readonly string[];
      }
    | undefined;
  /** The IDs of the withheld versions that may have been parts of its file. */
  readonly withheldParts: readonly string[];
  /** Whether it was a chapter of an unpublished record that is now deleted. */
  readonly isFormerChapter: boolean;
}

/** An entry or a rule that the share job sends. */
export interface JobEntry {
  readonly kind: 'job entry';
  readonly source: SourceText;
  /** Returns the name under which an operator releases these withheld lines. */
  readonly nameHold: (lines: readonly string[]) => string;
}

/** A file that may become a guide, by its place in the repository. */
export interface PagePlace {
  readonly kind: 'page';
  /** Whether it is a record or may be one, or may quote one. */
  readonly mayBeRecord: boolean;
  /** Whether it is where a record's chapter would be. */
  readonly isAmongRecords: boolean;
  /** Whether it appeared when an item of `excludeGuides` stopped matching, or since. Its folder may have been renamed. */
  readonly mayBeExcluded?: boolean;
  /** The records that it is a chapter of, including deleted ones. */
  readonly owners: readonly { readonly isPublished: boolean }[];
}

export interface GuideCandidate {
  readonly kind: 'guide';
  readonly path: string;
  /** The holds of its path, and of every other name that the same file has or had. */
  readonly holds: readonly GuideHold[];
  /** Missing if the publisher asks whether the file is worth reading. It asks again before it publishes a new text. */
  readonly source?: SourceText;
  /** Readers have its text, which may be the one that was redacted. The publisher asks whether they may keep it. */
  readonly isPublished?: boolean;
  /** Lists its text under each redacted name and in each stored form. */
  readonly listReadings?: () => readonly string[];
}

export interface ImageCandidate {
  readonly kind: 'image';
  readonly path: string;
  readonly blob: string;
  /** Whether a link leads to it only because another file was deleted. See `shadowed-images.ts`. */
  readonly isShadowed?: boolean;
  /** An SVG's text. */
  readonly source?: SourceText | undefined;
  /** The withheld pages, each with those of its images whose hashes may not be stored yet. */
  readonly withheldPages?: PageBlobs;
  /** The project's holds. */
  readonly holds?: readonly GuideHold[];
}

export type Candidate = (MirroredEntry | JobEntry | PagePlace | GuideCandidate | ImageCandidate) & {
  readonly exemptions?: Exemptions;
};
