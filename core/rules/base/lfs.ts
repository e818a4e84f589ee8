/** Recognizes the pointers that Git stores in place of the files in Git LFS. */

const MAX_POINTER_LENGTH = 1024;
const LFS_POINTER =
  /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\n(?:ext-\S+ sha256:[\da-f]{64}\r?\n)*oid sha256:([\da-f]{64})\r?\nsize \d+\s*$/;

/** A pointer doesn't say whether its file is text, so the name has to. */
const BINARY_EXTENSIONS = new Set(
  [
    'ai avif bmp dds exr gif hdr heic ico icns jpeg jpg png psb psd sketch tga tif tiff webp xcf',
    'aac aif aiff avi flac m4a m4v mkv mov mp3 mp4 mpeg mpg ogg ogv opus wav webm wmv',
    'eot otf ttc ttf woff woff2 doc docx odp ods odt pdf ppt pptx xls xlsx',
    '7z aar apk bz2 deb dmg gz ipa iso jar msi nupkg rar rpm tar tgz war whl xz zip zst',
    'a bin class dll dylib exe lib o pdb so wasm 3ds blend fbx glb max uasset umap unitypackage usdz',
    'arrow avro ckpt db gguf h5 hdf5 npy npz onnx parquet pb pickle pkl pt pth safetensors sqlite tflite',
  ].flatMap((line) => line.split(' ')),
);

/** Returns the SHA-256 hash of the content that a pointer refers to, or undefined if the text is anything else. */
export const readLfsHash = (text: string): string | undefined =>
  text.length < MAX_POINTER_LENGTH ? LFS_POINTER.exec(text)?.[1] : undefined;

export const isLfsPointer = (text: string): boolean => readLfsHash(text) !== undefined;

export const hasBinaryExtension = (file: string): boolean =>
  BINARY_EXTENSIONS.has(/\.([^./]+)$/.exec(file)?.[1]?.toLowerCase() ?? '');
