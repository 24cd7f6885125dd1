package milena.testing;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.ref.SoftReference;

/** Shares ArchUnit's model of the product between tests, because reading it takes seconds. */
public final class ProductClasses {
  private static SoftReference<JavaClasses> cached = new SoftReference<>(null);

  private ProductClasses() {}

  public static synchronized JavaClasses get() {
    JavaClasses classes = cached.get();
    if (classes == null) {
      classes = new ClassFileImporter().importPath("target/classes");
      cached = new SoftReference<>(classes);
    }
    return classes;
  }
}
