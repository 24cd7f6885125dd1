/**
 * Protobuf schemas, which arrive as .proto text or as a descriptor in Base64.
 *
 * <p>Wire's parser turns text into a syntax tree. {@code ProtoPrinter} prints the tree as canonical
 * text, and {@code DescriptorCompiler} turns it into a descriptor, which Google's library links.
 * {@code DescriptorDecompiler} turns a descriptor back into text. Normalization takes that round
 * trip, so a file and its descriptor have the same normalized text.
 */
package milena.schemas.core.protobuf;
