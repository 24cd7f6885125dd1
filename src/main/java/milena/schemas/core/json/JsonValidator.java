package milena.schemas.core.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.resource.SchemaLoader;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.schemas.core.format.InvalidPayload;

/** Validates values with networknt's library, which sees only the linked schema. */
final class JsonValidator {

  // Alternatives that refer to each other can take exponentially many steps.
  private static final int FREE_STEPS = 100_000;
  private static final int STEPS_PER_BYTE = 100;
  private static final int MAX_ERRORS = 100;

  /** By default, the library would log and remember each unknown keyword. */
  private static final List<Dialect> DIALECTS =
      Stream.of(SpecificationVersion.values())
          .map(
              draft ->
                  Dialect.builder(Specification.getDialect(draft))
                      .unknownKeywordFactory((keyword, context) -> new AnnotationKeyword(keyword))
                      .build())
          .toList();

  /** Of the errors in several alternatives, the deepest one names the field. */
  private static final Comparator<Error> BY_DETAIL =
      Comparator.comparingInt((Error error) -> error.getInstanceLocation().getNameCount())
          .thenComparing(error -> !"oneOf".equals(error.getKeyword()))
          .thenComparing(error -> !"type".equals(error.getKeyword()));

  private final Schema schema;
  private final ExecutionConfig config;

  JsonValidator(LinkedJson linked) {
    Map<String, JsonNode> targets = linked.targets();
    SchemaLoader loader =
        SchemaLoader.builder()
            .allow(uri -> targets.containsKey(uri.toString()))
            .resourceLoaders(loaders -> loaders.resources(uri -> targets.get(uri).toString()))
            .build();
    SchemaRegistryConfig settings =
        Drafts.config()
            .regularExpressionFactory(pattern -> text -> linked.patterns().matches(pattern, text))
            .build();
    schema =
        SchemaRegistry.withDialects(
                DIALECTS,
                registry ->
                    registry
                        .defaultDialectId(DialectId.DRAFT_7)
                        .schemaLoader(loader)
                        .schemaRegistryConfig(settings))
            .getSchema(linked.root());
    config = schema.createExecutionContext().getExecutionConfig();
  }

  void validate(JsonNode value, int sizeBytes) {
    List<Error> errors;
    try {
      errors =
          schema.validate(new LimitedExecution(config, sizeBytes), value, OutputFormat.DEFAULT);
    } catch (StackOverflowError e) {
      throw new InvalidPayload("the schema's references are nested too deeply for this value");
    }
    if (!errors.isEmpty()) {
      Error error = Collections.max(errors, BY_DETAIL);
      InvalidPayload failure = new InvalidPayload(error.getMessage());
      for (NodePath at = error.getInstanceLocation(); at.getParent() != null; at = at.getParent()) {
        failure = failure.within(at.getElement(-1));
      }
      throw failure;
    }
  }

  /** Limits time and heap. The library extends the evaluation path for each keyword. */
  private static final class LimitedExecution extends ExecutionContext {

    private long stepsLeft;

    LimitedExecution(ExecutionConfig config, int sizeBytes) {
      super(config);
      stepsLeft = FREE_STEPS + (long) STEPS_PER_BYTE * sizeBytes;
    }

    @Override
    public void evaluationPathAddLast(String keyword) {
      if (--stepsLeft < 0) {
        throw new InvalidPayload("validation takes too many steps; simplify the schema");
      }
      dropSurplusErrors();
      super.evaluationPathAddLast(keyword);
    }

    @Override
    public void addError(Error error) {
      dropSurplusErrors();
      super.addError(error);
    }

    private void dropSurplusErrors() {
      List<Error> errors = getErrors();
      if (errors.size() > MAX_ERRORS) {
        errors.subList(MAX_ERRORS, errors.size()).clear();
      }
    }
  }
}
